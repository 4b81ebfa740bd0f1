#include "cli/verbs/local_steps.hpp"

#include "connect/kafka/record_views.hpp"
#include "connect/registry/directory.hpp"
#include "connect/worker/sink/record_decoder.hpp"
#include "transforms/smt/chain.hpp"

namespace weir::cli::verbs {
namespace {

struct single_registry final : connect::registry::directory {
    std::shared_ptr<connect::data::schema_registry> find(
        const connect::registry::location&) override {
        return registry;
    }
    std::shared_ptr<connect::data::schema_registry> registry;
};

std::optional<std::string_view> copied_text(connect::data::value value,
                                            connect::data::arena& memory) {
    if (value.kind == WEIR_NULL) return std::nullopt;
    if (value.kind != WEIR_STRING && value.kind != WEIR_BYTES)
        value =
            connect::converters::to_json(value, memory).value_or(connect::data::make_string(""));
    return memory.copy(connect::data::text(value));
}

}  // namespace

connect::kafka::message message_of(const connect::data::topic_record& record,
                                   connect::data::arena& memory) {
    const auto sent = connect::kafka::record_to_send(record, memory);
    return {.topic = record.topic,
            .partition = record.partition,
            .offset = record.offset,
            .key = sent.key,
            .value = sent.value,
            .timestamp_ms = record.timestamp_ms,
            .native = {.data = sent.headers.data(),
                       .count = static_cast<std::int32_t>(sent.headers.size())}};
}

smt_result run_smt(const connect::pipeline::component& component,
                   const connect::data::topic_record& record,
                   const std::shared_ptr<connect::data::schema_registry>& registry,
                   connect::data::arena& memory) {
    namespace data = connect::data;
    const auto directory = std::make_shared<single_registry>();
    directory->registry = registry;
    const auto options = std::make_shared<connect::worker::worker_options>();
    options->transforms = transforms::smt::make_chain;
    options->registries = directory;
    // The setup ends with this call, so it need not own the component.
    const connect::worker::task_setup setup{.options = options, .component = {options, &component}};
    auto tools = connect::worker::make_tools(setup);
    if (!tools) return {.error = tools.error()};
    connect::worker::record_decoder decoder(setup, std::move(*tools));
    decoder.set_forms({.key_form = WEIR_FORM_BYTES, .value_form = WEIR_FORM_BYTES});
    decoder.start_batch();
    const auto made = decoder.decode(message_of(record, memory));
    if (!made) return {.error = made.error().reason, .is_bad_record = !made.error().is_of_registry};
    if (!*made) return {};
    const auto& result = **made;
    const auto headers = memory.take_array<data::record_header>(result.header_count);
    for (std::size_t index = 0; index < headers.size(); ++index) {
        const auto& each = result.headers[index];
        headers[index] = {memory.copy(data::view(each.key)), copied_text(each.value, memory)};
    }
    return {.record = data::topic_record{.topic = memory.copy(data::view(result.topic)),
                                         .timestamp_ms = result.timestamp_ms,
                                         .key = copied_text(result.key, memory),
                                         .value = copied_text(result.value, memory),
                                         .headers = headers}};
}

}  // namespace weir::cli::verbs
