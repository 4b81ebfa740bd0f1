weir_library(weir_streams event_format.cpp projection.cpp sql_transform.cpp statement_plan.cpp
  LINK weir_sql)
