#include "connectors/postgres/source/option_edits.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/json/value.hpp"
#include "base/text/java_regex.hpp"
#include "connectors/postgres/source/events/record_key.hpp"
#include "connectors/postgres/source/events/record_names.hpp"
#include "connectors/postgres/source/publication/publication_plan.hpp"
#include "connectors/postgres/source/publication/table_drift.hpp"
#include "connectors/postgres/source/rules/hashing.hpp"
#include "connectors/postgres/source/table_reading.hpp"
#include "connectors/postgres/types/codec.hpp"

namespace weir::connectors::postgres {
namespace {

// It is stored, so what goes into it must stay the same, also the values of enums.
class checksum {
  public:
    void add(std::string_view text) { text_.append(text).push_back('\0'); }
    template <class... Numbers>
    void add_number(Numbers... numbers) {
        (add(std::to_string(static_cast<std::uint32_t>(numbers))), ...);
    }
    // 0 if nothing was added.
    std::uint32_t value() const {
        if (text_.empty()) return 0;
        const auto digits = short_digest(text_).substr(0, 8);
        std::uint32_t out = 0;
        (void)std::from_chars(digits.data(), digits.data() + digits.size(), out, 16);
        return std::max(out, 1U);
    }

  private:
    std::string text_;
};

// The steps of sdk::key_steps_setting.
class key_steps {
  public:
    explicit key_steps(const std::string& setting) {
        if (setting.empty()) return;
        const auto list = base::json::value::parse(setting).value_or(base::json::value());
        for (const auto& each : list.items()) {
            auto& added = steps_.emplace_back();
            added.key = each["key"].string();
            added.field = each["field"].string();
            added.routes = each["routes"].is_true();
            added.negates = each["negate"].is_true();
            added.pattern = each["topics"].string();
            if (added.pattern.empty()) continue;
            if (auto made = base::java_regex::of_pattern(added.pattern))
                added.topics = std::move(*made);
        }
    }

    // Empty if no step changes the keys of the topic's records.
    std::string of_topic(std::string_view topic) const {
        std::string out;
        std::string fields;      // count only if a later step makes the key
        bool is_routed = false;  // so a predicate may see any topic
        for (const auto& each : steps_) {
            if (!is_routed && each.topics && each.topics->matches(topic) == each.negates) continue;
            const auto test = is_routed ? (each.negates ? "!" : "=") + each.pattern : "=";
            if (!each.field.empty()) fields += each.field + test + '\n';
            if (!each.key.empty()) out += std::exchange(fields, {}) + each.key + test + '\n';
            is_routed |= each.routes;
        }
        return out;
    }

  private:
    struct step {
        std::string key;
        std::string field;
        std::string pattern;
        std::optional<base::java_regex> topics;
        bool negates = false;
        bool routes = false;
    };
    std::vector<step> steps_;
};

// One of the forms whose values are the same in plain JSON.
form plain_form(form of) {
    switch (of) {
        case form::date_connect:
            return form::date_days;
        case form::time_connect:
            return form::time_ms;
        case form::timestamp_connect:
            return form::timestamp_ms;
        case form::base64:
            return form::bytes;
        case form::label:
        case form::decimal_text:
        case form::verbatim:
            return form::text;
        default:
            return of;
    }
}

void add_values(const column& field, const source_settings& settings, const type_map& types,
                checksum& to) {
    schema_book book;
    const column_type type = {.type = field.type, .modifier = field.modifier};
    const auto made = settings.events.format == event_format::exact
                          ? make_exact_codec(type, types, book)
                          : make_codec(type, types, settings.events.values, book);
    for (const auto* each = made ? &*made : nullptr; each != nullptr; each = each->element.get()) {
        to.add_number(settings.key_converter.empty() ? plain_form(each->is) : each->is,
                      each->scale);
        if (settings.has_numeric_keys && !settings.events.avro_keys &&
            (each->is == form::decimal_fixed || each->is == form::money))
            to.add("NUMERIC");
    }
}

std::uint32_t options_checksum(const source_settings& settings, const event_options& events,
                               bool has_distinct_keys) {
    const auto& values = events.values;
    checksum out;
    out.add_number(values.decimal, values.time, values.interval, values.binary, values.hstore,
                   values.money_fraction_digits, values.unknown_types, events.format, events.form,
                   events.field_names, events.schema_names, has_distinct_keys,
                   rules_checksum(events.columns));
    out.add(settings.key_converter);
    out.add(settings.key_steps);
    out.add_number(settings.has_numeric_keys);
    out.add(events.prefix);
    for (const auto& rule : events.keys) {
        for (const auto& each : rule.patterns)
            out.add(each.text());
    }
    return out.value();
}

std::string flaw_of_table(const source_settings& settings, const stored_position& stored,
                          const std::string& name, const table_form& now) {
    // Without snapshots, a topic has only changes.
    if (settings.snapshot.mode == snapshot_mode::never || settings.accepts_differences) return {};
    const auto found = stored.earlier.forms.find(name);
    if (found == stored.earlier.forms.end()) return {};
    if (stored.tables && !stored.tables->has(name)) return {};
    const auto& was = found->second;
    // DDL is not judged here, and the exact format repairs the effects of these options itself.
    const bool repairs_itself = was.is_exact && now.is_exact && settings.snapshot.repairs;
    const bool is_edited = was.options != now.options && !repairs_itself;
    if (is_edited && was.key != now.key)
        return "an edit changes the record keys of " + name +
               ", whose earlier records stay under their former keys";
    if ((was.skipped & ~now.skipped) != 0)
        return "the topic of " + name + " lacks the changes that skipped.operations has left out";
    const auto is_revealed = [&](auto number) {
        return std::ranges::count(now.hidden, number) == 0;
    };
    if (is_edited && !now.is_exact && std::ranges::any_of(was.hidden, is_revealed))
        return "the earlier records of " + name + " lack values that a column rule has hidden";
    return {};
}

// `now`, but it leaves out only what both forms do.
table_form with_losses_of(const table_form& was, table_form now) {
    now.skipped &= was.skipped;
    std::erase_if(now.hidden, [&](auto each) { return std::ranges::count(was.hidden, each) == 0; });
    return now;
}

}  // namespace

record_forms forms_of(const source_settings& settings, const opened_stream& opened,
                      const type_map& types, bool has_distinct_keys) {
    const auto events = events_of(settings, opened);
    table_form common = {.options = options_checksum(settings, events, has_distinct_keys),
                         .is_exact = events.format == event_format::exact};
    for (const char each : events.skipped)
        common.skipped |= operation_bit(each);
    const bool keys_have_schema = events.avro_keys || settings.key_converter == "json_schema";
    const key_steps all_steps(settings.key_steps);
    record_forms out;
    for (const auto* table : captured_tables(opened.captured.tables, opened.captured.via_root)) {
        const auto& of = table->of;
        auto& into = out[table->name()] = common;
        for (const auto& each : of.columns) {
            if (!events.columns.captures(of, each) || events.columns.change_of(of, each) != nullptr)
                into.hidden.push_back(static_cast<std::uint32_t>(each.number));
        }
        const auto places = record_key(of, events);
        const auto steps = all_steps.of_topic(topic_of(of, events));
        if (places.empty() && steps.empty()) continue;
        checksum key;
        key.add(settings.key_converter);
        key.add(steps);
        if (keys_have_schema) key.add(struct_name_of(full_name(of, events), events));
        for (const auto place : places) {
            const auto& field = of.columns[place];
            key.add(field_name_of(field.name, events));
            const auto* change = events.columns.change_of(of, field);
            if (change != nullptr || events.columns.excludes(of, field))
                key.add_number(table->key_rules, has_distinct_keys);
            if (change == nullptr || change->is == column_change::kind::truncate)
                add_values(field, settings, types, key);
        }
        into.key = key.value();
    }
    return out;
}

std::string flaw_of_edit(const source_settings& settings, const stored_position& stored,
                         const record_forms& now) {
    for (const auto& [name, form] : now) {
        if (auto flaw = flaw_of_table(settings, stored, name, form); !flaw.empty()) return flaw;
    }
    return {};
}

record_forms forms_without_losses(record_forms now) {
    for (auto& [name, form] : now)
        form = with_losses_of({}, form);
    return now;
}

void adopt_forms(const source_settings& settings, const record_forms& now,
                 stored_position& stored) {
    auto out = now;
    for (auto& [name, form] : out) {
        const auto was = stored.earlier.forms.find(name);
        if (was == stored.earlier.forms.end()) continue;
        const bool fits = flaw_of_table(settings, stored, name, form).empty();
        form = fits ? with_losses_of(was->second, form) : was->second;
    }
    stored.earlier.forms = std::move(out);
}

std::string add_activities(const source_settings& settings, const record_forms& now,
                           const table_activities& activities, stored_position& stored) {
    std::string flaw;
    for (const auto& [name, activity] : activities) {
        const auto form = now.find(name);
        const auto was = stored.earlier.forms.find(name);
        if (form == now.end() || was == stored.earlier.forms.end()) continue;
        if (activity.has_rows) {
            if (flaw.empty()) flaw = flaw_of_table(settings, stored, name, form->second);
            was->second = with_losses_of(was->second, form->second);
            was->second.hidden = form->second.hidden;
        }
        was->second.skipped |= activity.skipped;
    }
    return flaw;
}

}  // namespace weir::connectors::postgres
