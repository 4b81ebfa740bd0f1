#include "cli/client/avro_text.hpp"

#include <fmt/format.h>

#include "cli/client/job_mode.hpp"
#include "cli/client/text_form.hpp"
#include "cli/client/typed_rows.hpp"
#include "connect/kafka/record_views.hpp"

namespace weir::cli {

avro_text::avro_text(const broker_choice& choice, const cluster_access& cluster)
    : registries_(find_registries(choice, cluster, avro_reading::as_written)), input_(registries_) {
    if (is_job()) decoder_.set_input({}, registries_);
    start_batch();
}

avro_text::~avro_text() = default;

void avro_text::start_batch() {
    has_trouble_ = false;
    input_.start_batch();
    decoder_.start_batch();
}

std::string avro_text::typed_members(const connect::kafka::message& record, std::size_t bytes_max) {
    if (!is_job() || has_trouble_ || !record.value || record.value->size() > bytes_max) return {};
    const auto source = connect::kafka::topic_record_of(record, memory_);
    const auto& read = decoder_.decode(source, memory_);
    std::string out;
    for (const auto& [name, row] : {std::pair("row", read.row), {"previous_row", read.before}}) {
        const auto text = typed_row_text(read, row, memory_);
        if (!text.empty() && text.size() <= bytes_max) out += ',' + json_member(name, text);
    }
    return out;
}

connect::kafka::message avro_text::decode(const connect::kafka::message& record) {
    namespace converters = connect::converters;
    if (has_trouble_) return record;
    memory_.clear();
    const auto* read = input_.read(connect::kafka::topic_record_of(record, memory_), memory_);
    if (read == nullptr) return record;
    has_trouble_ = read->is_of_registry;
    auto value = read->plain.value;
    auto reason = read->error;
    if (!connect::data::is_null(read->value)) {
        value = converters::plain_text_of(read->value, writer_, memory_);
    } else if (reason.empty() && converters::looks_like_avro(value.value_or(""))) {
        reason = converters::registry_option_hint;
    }
    if (!reason.empty() &&
        !std::exchange(has_trouble_ ? has_reported_trouble_ : has_reported_record_, true))
        fmt::print(stderr, "weir: {}-{}@{} is not decoded: {}\n", record.topic, record.partition,
                   record.offset, escaped(reason));
    auto out = record;
    out.key = connect::kafka::optional_bytes(read->plain.key);
    out.value = connect::kafka::optional_bytes(value);
    return out;
}

}  // namespace weir::cli
