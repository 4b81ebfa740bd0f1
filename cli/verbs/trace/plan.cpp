#include "cli/verbs/trace/plan.hpp"

#include "base/text/ascii.hpp"
#include "base/text/java_regex.hpp"

namespace weir::cli::trace {
namespace {

// Writes fields to an array, or reads them back in the same order. Both ends are the same program.
class field_list {
  public:
    field_list() = default;
    explicit field_list(const json& stored) : unread_(stored.items()), reads_(true) {}

    void text(std::string& field) {
        if (!reads_) return written.push_back(field);
        field = take().string();
    }
    template <class Number>
    void number(Number& field) {
        field = static_cast<Number>(integer(static_cast<std::size_t>(field)));
    }
    // Transfers the size; the caller transfers the items.
    template <class Item>
    std::vector<Item>& list(std::vector<Item>& items) {
        const auto size = integer(items.size());
        while (items.size() < std::min(size, unread_.size()))
            items.push_back({});
        return items;
    }

    json written = json::array();

  private:
    const json& take() {
        if (unread_.empty()) return written;
        return std::exchange(unread_, unread_.subspan(1)).front();
    }
    std::size_t integer(std::size_t field) {
        if (reads_) return static_cast<std::size_t>(take().integer().value_or(0));
        written.push_back(field);
        return field;
    }

    std::span<const json> unread_;
    bool reads_ = false;
};

void transfer(field_list& fields, connect::data::transform_step& smt) {
    fields.text(smt.type);
    fields.text(smt.predicate);
    fields.number(smt.negate);
    for (auto* options : {&smt.options, &smt.predicate_options}) {
        for (auto& [name, value] : fields.list(*options)) {
            fields.text(name);
            fields.text(value);
        }
    }
}

void transfer(field_list& fields, connect::pipeline::converter_config& converter) {
    fields.text(converter.name);
    fields.text(converter.decimal_format);
    fields.number(converter.passes_bytes);
    auto& replaces = converter.replace_null_with_default;
    bool is_set = replaces.has_value();
    fields.number(is_set);
    if (is_set) fields.number(replaces.emplace(replaces.value_or(false)));
}

void transfer(field_list& fields, stage& whole) {
    auto& part = whole.component;
    auto& stream = part.stream;
    for (auto* each :
         {&whole.state, &whole.problem, &part.name, &part.topic, &part.from_regex, &part.group,
          &part.start_offsets, &part.errors.dead_letter_topic, &stream.sql, &stream.to})
        fields.text(*each);
    for (auto* each :
         {&whole.is_defined, &whole.has_secrets, &whole.only_updates, &whole.ignores_deletes,
          &part.from_beginning, &part.is_stateful, &stream.missing_is_null, &stream.is_tolerant,
          &stream.writes_avro_keys, &stream.writes_avro_values})
        fields.number(*each);
    fields.number(part.kind);
    fields.number(part.errors.tolerated);
    fields.number(stream.format);
    fields.number(stream.input);
    transfer(fields, part.key_converter);
    transfer(fields, part.value_converter);
    for (auto& each : fields.list(part.from))
        fields.text(each);
    for (auto& each : fields.list(part.routes)) {
        fields.text(each.from);
        fields.text(each.to);
    }
    for (auto& each : fields.list(part.smt))
        transfer(fields, each);
}

}  // namespace

void stage::add_status(std::string_view task_state, std::string_view trace) {
    if (state.empty() || state == "RUNNING") state = task_state;
    if (problem.empty()) problem = trace;
}

void stage::note_ignored_changes() {
    only_updates = component.settings.text("insert.mode") == "update";
    const auto* deletes = component.settings.find("delete.enabled");
    ignores_deletes = deletes != nullptr && deletes->integer == 0;
}

std::string stage::trouble() const {
    if (state.empty() || state == "RUNNING")
        return problem.empty() ? "" : "has a problem: " + problem;
    const auto out = state == "FAILED" ? "has failed" : "is " + base::lower(state);
    return problem.empty() ? out : out + ": " + problem;
}

std::string stage::program_text() const {
    auto out = component.stream.sql;
    for (const auto& each : component.smt) {
        for (const auto& option : each.options)
            out.append("\n").append(option.second);
    }
    return out;
}

json describe_stage(stage& source) {
    field_list fields;
    transfer(fields, source);
    return std::move(fields.written);
}

std::vector<stage> read_plan(const json& plan) {
    std::vector<stage> out(plan.items().size());
    for (std::size_t index = 0; index < out.size(); ++index) {
        field_list fields(plan.items()[index]);
        transfer(fields, out[index]);
        auto& component = out[index].component;
        if (component.from_regex.empty()) continue;
        const auto matcher = base::java_regex::of_pattern(component.from_regex);
        if (matcher) component.from_matcher = matcher->compiled();
        out[index].is_defined = matcher.has_value();
    }
    return out;
}

}  // namespace weir::cli::trace
