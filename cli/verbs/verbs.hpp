// The verbs of this folder, which cli/main.cpp lists.
#pragma once

#include "cli/verb.hpp"

namespace weir::cli {

// weir check [FILE|DIR] [--connect] [--json]: all that is wrong with a pipeline.
int check_pipeline(const arguments& given);

// weir test [FILE|DIR] [--json]: runs the [[test]] cases of a pipeline, without a broker.
int test_pipeline(const arguments& given);

// weir plugins [TYPE] [--json]: the connectors there are, or the options of one.
int list_plugins(const arguments& given);

}  // namespace weir::cli

namespace weir::cli::verbs {

// weir tap TOPIC...: the records of topics, as they come.
int run_tap(const arguments& given);

// weir sql QUERY: a question on the records of a topic.
int run_sql(const arguments& given);

// weir top: what a running pipeline does, out of its /metrics.
int run_top(const arguments& given);

// weir dlq list|show|replay: dead letters.
int run_dlq(const arguments& given);

// weir snapshot SOURCE TABLE...: starts a back-fill and shows its progress.
int run_snapshot(const arguments& given);

// weir plan FILE: what a reload would do to each component of a running pipeline.
int run_plan(const arguments& given);

// weir reset COMPONENT: starts a component anew.
int run_reset(const arguments& given);

// weir export: prints a running pipeline and its REST connectors as one file.
int run_export(const arguments& given);

// weir import INPUT...: prints connectors of Kafka Connect as a pipeline file.
int run_import(const arguments& given);

// weir verify SINK: compares a sink's copy with the source.
int run_verify(const arguments& given);

// weir cutover SINK: after the last write, sets the copy's sequences and compares it.
int run_cutover(const arguments& given);

}  // namespace weir::cli::verbs
