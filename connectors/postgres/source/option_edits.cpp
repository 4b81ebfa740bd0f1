#include "connectors/postgres/source/option_edits.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "connect/cdc/events/record_key.hpp"
#include "connect/cdc/events/record_names.hpp"
#include "connect/cdc/options/key_steps.hpp"
#include "connect/cdc/rules/hashing.hpp"
#include "connect/cdc/types/codec.hpp"
#include "connect/cdc/types/oids.hpp"
#include "connectors/postgres/source/publication/publication_plan.hpp"
#include "connectors/postgres/source/publication/table_drift.hpp"
#include "connectors/postgres/source/table_reading.hpp"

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
    if (values.as_debezium) out.add("debezium.values");
    out.add(settings.key_converter);
    out.add(settings.key_steps);
    out.add_number(settings.has_numeric_keys);
    if (events.has_plain_keys) out.add("plain keys");
    out.add(events.prefix);
    for (const auto& rule : events.keys) {
        for (const auto& each : rule.patterns)
            out.add(each.text());
    }
    return out.value();
}

// The items of table_form::hidden; see slot/FORMAT.md.
constexpr std::uint32_t column_bits = 0xffff;
constexpr std::uint32_t step_bit = 0x8000;

// The options that may alter values. Their items count down from a number that no column has.
constexpr std::string_view altering_options[] = {
    "decimal.handling.mode",     "time.precision.mode",       "interval.handling.mode",
    "money.fraction.digits",     "replace.null.with.default", "binary.handling.mode",
    "binary.handling.mode",      "binary.handling.mode",      "include.unknown.datatypes",
    "field.name.adjustment.mode"};
constexpr std::uint32_t first_alteration = 0x7fff;

bool is_alteration(std::uint32_t item) {
    return item <= first_alteration && first_alteration - item < std::size(altering_options);
}

// The type and modifier of the column's values, within its domains and arrays.
std::pair<oid, std::int32_t> innermost_type(const column& field, const type_map& types) {
    std::pair out(field.type, field.modifier);
    for (auto found = types.find(out.first); found != types.end(); found = types.find(out.first)) {
        const auto& known = found->second;
        if (known.kind != 'd' && (known.category != 'A' || known.element == 0)) break;
        out.first = known.kind == 'd' ? known.base : known.element;
        if (known.modifier != -1) out.second = known.modifier;
    }
    return out;
}

// Adds the items of the options that alter values of the column.
void add_alterations(const column& field, const event_options& events, const type_map& types,
                     bool fills_nulls, std::vector<std::uint32_t>& into) {
    const auto& values = events.values;
    schema_book book;
    const auto codec =
        make_codec({.type = field.type, .modifier = field.modifier}, types, values, book);
    auto [type, modifier] = innermost_type(field, types);
    if (codec && (codec->element ? codec->element->encodes_text : codec->encodes_text))
        type = oids::bytea;
    const bool is_time = type == oids::timestamp || type == oids::time;
    const bool has_microseconds = modifier < 0 || modifier > 3;
    const auto binary = type == oids::bytea ? values.binary : binary_mode::bytes;
    const bool alters[] = {type == oids::numeric && values.decimal == decimal_mode::as_double,
                           is_time && has_microseconds && values.time == time_mode::connect,
                           type == oids::interval && values.interval == interval_mode::numeric,
                           type == oids::money && values.money_fraction_digits < 2 &&
                               values.decimal == decimal_mode::precise,
                           fills_nulls && field.initial && !field.not_null,
                           binary == binary_mode::base64,
                           binary == binary_mode::base64_url_safe,
                           binary == binary_mode::hex,
                           !values.unknown_types && !codec,
                           field_name_of(field.name, events) != field.name};
    static_assert(std::size(alters) == std::size(altering_options));
    for (std::uint32_t index = 0; index < std::size(alters); ++index) {
        const auto item = first_alteration - index;
        if (alters[index] && std::ranges::count(into, item) == 0) into.push_back(item);
    }
}

std::uint32_t hidden_by_step(const std::string& omission) {
    checksum out;
    out.add(omission);
    return out.value() | step_bit;
}

// `change` is null if the column is excluded.
std::uint32_t hidden_by_rule(const column& field, const column_change* change) {
    const auto number = static_cast<std::uint32_t>(field.number);
    if (change == nullptr) return number;
    checksum rule;
    rule.add_number(change->is, change->second_version);
    if (change->is == column_change::kind::truncate) rule.add_number(change->characters);
    rule.add(change->algorithm);
    rule.add(change->salt);
    return std::max(rule.value() & ~column_bits, column_bits + 1) | number;
}

// Excluding a column hides at least as much as any former rule for it.
bool still_hides(const table_form& now, std::uint32_t item) {
    return std::ranges::any_of(
        now.hidden, [&](auto each) { return each == item || each == (item & column_bits); });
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
        return "the topic of " + name +
               " lacks the changes that `smt`, tombstones.on.delete or skipped.operations has left "
               "out";
    for (const auto each : was.hidden) {
        if (still_hides(now, each)) continue;
        if ((each & step_bit) != 0)
            return "the topic of " + name +
                   " lacks values or changes that a former step of `smt` has left out";
        if (is_alteration(each) && is_edited && !now.is_exact)
            return "the earlier records of " + name + " have values that a former " +
                   std::string(altering_options[first_alteration - each]) +
                   " has rounded or altered";
        if (is_edited && !now.is_exact)
            return "the earlier records of " + name +
                   " lack values that a column rule has hidden, or have hidden them in another way";
    }
    return {};
}

// `now`, but it leaves out only what both forms do.
table_form with_losses_of(const table_form& was, table_form now) {
    now.skipped &= was.skipped;
    auto hidden = was.hidden;
    std::erase_if(hidden, [&](auto each) { return !still_hides(now, each); });
    now.hidden = std::move(hidden);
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
    if (events.format == event_format::flat) common.skipped |= operation_bit('t');
    const bool keys_have_schema = events.avro_keys || settings.key_converter == "json_schema";
    const key_steps all_steps(settings.key_steps, settings.events);
    record_forms out;
    for (const auto* table : captured_tables(opened.captured.tables, opened.captured.via_root)) {
        const auto& of = table->of;
        auto& into = out[table->name()] = common;
        const auto steps = all_steps.of_topic(topic_of(of, events));
        for (const auto& each : of.columns) {
            const bool is_excluded = !events.columns.captures(of, each);
            const auto* change = is_excluded ? nullptr : events.columns.change_of(of, each);
            if (is_excluded || change != nullptr)
                into.hidden.push_back(hidden_by_rule(each, change));
            if (!into.is_exact)
                add_alterations(each, events, types, steps.fills_nulls, into.hidden);
        }
        for (const auto& each : steps.omissions)
            into.hidden.push_back(hidden_by_step(each));
        into.skipped |= steps.skipped;
        const auto places = record_key(of, events);
        if (places.empty() && steps.key.empty()) continue;
        checksum key;
        key.add(settings.key_converter);
        key.add(steps.key);
        if (keys_have_schema) key.add(struct_name_of(full_name(of, events), events));
        for (const auto place : places) {
            const auto& field = of.columns[place];
            key.add(field_name_of(field.name, events));
            const auto* change =
                events.has_plain_keys ? nullptr : events.columns.change_of(of, field);
            if (change != nullptr || (events.columns.excludes(of, field) && !events.has_plain_keys))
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

std::string find_lifted_step(const source_settings& settings, std::span<const moved_table> moved) {
    const key_steps steps(settings.key_steps, settings.events);
    for (const auto& each : moved) {
        if (auto why = steps.find_lifted(each.former_topic, each.topic); !why.empty()) return why;
    }
    return {};
}

bool lacks_truncates(const source_settings& settings) {
    return settings.events.format == event_format::flat ||
           key_steps(settings.key_steps, settings.events).always_skips('t');
}

bool hides_column(const table_form& form, std::uint32_t number) {
    return std::ranges::any_of(form.hidden,
                               [&](auto each) { return (each & column_bits) == number; });
}

std::string find_lifted_rule(const stored_position& stored, const record_forms& now,
                             std::span<const finding> findings) {
    const auto unused = std::ranges::find(findings, run_effect::hold_first, &finding::in_run);
    if (unused == findings.end()) return {};
    for (const auto& [name, form] : now) {
        const auto was = stored.earlier.forms.find(name);
        if (was == stored.earlier.forms.end() || was->second.options == form.options) continue;
        const auto is_uncovered = [&](std::uint32_t item) {
            return (item & step_bit) == 0 && !is_alteration(item) &&
                   !hides_column(form, item & column_bits);
        };
        if (std::ranges::any_of(was->second.hidden, is_uncovered))
            return "the edit would reveal a hidden column of " + name + ", and " + unused->text();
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
        if (!activity.lost_key.empty() && flaw.empty())
            flaw = "a record key lacks the value of " + name + "." + activity.lost_key +
                   ". Until you correct the row or the option, rows may share that key";
        const auto form = now.find(name);
        const auto was = stored.earlier.forms.find(name);
        if (form == now.end() || was == stored.earlier.forms.end()) continue;
        if (activity.has_rows) {
            if (flaw.empty()) flaw = flaw_of_table(settings, stored, name, form->second);
            was->second = with_losses_of(was->second, form->second);
            was->second.hidden = form->second.hidden;
        }
        was->second.skipped |= activity.skipped;
        // The connector has written these events, but a step may have dropped them.
        constexpr auto delete_bits = operation_bit('d') | operation_bit('w');
        if (activity.has_deletes) was->second.skipped |= form->second.skipped & delete_bits;
        if (activity.has_truncates)
            was->second.skipped |= form->second.skipped & operation_bit('t');
    }
    return flaw;
}

}  // namespace weir::connectors::postgres
