#include "connect/cdc/field_list.hpp"

#include <algorithm>

#include "base/text/avro_name.hpp"

namespace weir::connect::cdc {

std::vector<std::string> columns_named_by(std::string_view entry, std::string_view topic) {
    std::vector<std::string> out = {std::string(entry)};
    if (entry.starts_with(topic) && entry.substr(topic.size()).starts_with(':'))
        out.emplace_back(entry.substr(topic.size() + 1));
    auto name = out.back();
    if (name.contains(':')) return out;
    out.push_back(base::adjusted_name(name, base::name_adjustment::avro_unicode));
    std::ranges::replace(name, '.', '_');
    out.push_back(base::adjusted_name(name, base::name_adjustment::avro));
    return out;
}

}  // namespace weir::connect::cdc
