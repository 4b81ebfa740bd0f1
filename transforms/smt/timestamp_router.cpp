// TimestampRouter: a topic made of the topic and the time of the record. Confluent's
// MessageTimestampRouter takes the time from a field of the value.
#include <array>
#include <charconv>

#include "transforms/smt/change_event.hpp"
#include "transforms/smt/date_format.hpp"
#include "transforms/smt/steps.hpp"

namespace weir::transforms::smt {
namespace {

constexpr std::array timestamp_router_options = {
    option{.name = "topic.format", .initial = "${topic}-${timestamp}"},
    option{.name = "timestamp.format", .initial = "yyyyMMdd"}};

constexpr std::array message_time_options = {
    timestamp_router_options[0], option{.name = "topic.timestamp.format", .initial = "yyyy.MM.dd"},
    option{.name = "message.timestamp.format"},
    option{.name = "message.timestamp.keys",
           .type = option_type::list,
           .required = true,
           .filled = true}};

[[gnu::cold]] date_format format_option(const making& from, const settings& given,
                                        std::string_view name) {
    auto format = date_format::of_pattern(given.text_or_empty(name));
    if (format) return std::move(*format);
    from.refuse(name, format.error());
    return {};
}

void replace_all(std::string& in, std::string_view what, std::string_view by) {
    for (auto at = in.find(what); at != std::string::npos; at = in.find(what, at + by.size()))
        in.replace(at, what.size(), by);
}

class timestamp_router : public step {
  public:
    [[gnu::cold]] timestamp_router(const making& from, const settings& given,
                                   std::string_view time_option)
        : topic_(given.text_or_empty("topic.format")),
          time_(format_option(from, given, time_option)) {}

    outcome apply(data::record& change, data::arena& memory) override {
        if (change.timestamp_ms < 0) return refusal("Timestamp missing on record");
        return set_topic(change, change.timestamp_ms, memory);
    }

  protected:
    outcome set_topic(data::record& change, std::int64_t time_ms, data::arena& memory) {
        made_ = topic_;
        replace_all(made_, "${topic}", data::view(change.topic));
        formatted_.clear();
        time_.append(time_ms, formatted_);
        replace_all(made_, "${timestamp}", formatted_);
        change.topic = data::text_of(memory.copy(made_));
        return true;
    }

  private:
    std::string topic_;
    date_format time_;
    std::string made_;
    std::string formatted_;
};

class message_time_router final : public timestamp_router {
  public:
    [[gnu::cold]] message_time_router(const making& from, const settings& given)
        : timestamp_router(from, given, "topic.timestamp.format"),
          keys_(given.list("message.timestamp.keys")),
          format_(format_option(from, given, "message.timestamp.format")),
          has_format_(!given.text_or_empty("message.timestamp.format").empty()) {}

    outcome apply(data::record& change, data::arena& memory) override {
        constexpr std::int64_t year_10000_ms = 253'402'300'800'000;
        const auto whole = without_json_schema(change.value);
        if (!is_object(whole)) return no_map(whole, "routing by a timestamp");
        for (const auto& key : keys_) {
            const auto* field = data::find_field(whole, key);
            if (field == nullptr || data::is_null(*field)) continue;
            const auto time_ms = time_in(*field);
            if (time_ms && *time_ms > -year_10000_ms && *time_ms < year_10000_ms)
                return set_topic(change, *time_ms, memory);
            return refused({"field ", key,
                            " must match message.timestamp.format or, without that option, be "
                            "milliseconds since 1970"});
        }
        return refused({"the value has none of the fields of message.timestamp.keys"});
    }

  private:
    std::optional<std::int64_t> time_in(const data::value& field) const {
        if (field.kind == WEIR_TIMESTAMP) return field.of.integer;
        if (field.kind == WEIR_INT64 && !has_format_) return field.of.integer;
        if (field.kind != WEIR_STRING) return std::nullopt;
        const auto text = data::text(field);
        if (has_format_) return format_.parse(text);
        std::int64_t time_ms = 0;
        const auto [end, error] = std::from_chars(text.begin(), text.end(), time_ms);
        if (error != std::errc() || end != text.end()) return std::nullopt;
        return time_ms;
    }

    std::vector<std::string> keys_;
    date_format format_;
    bool has_format_;
};

}  // namespace

[[gnu::cold]] made_step make_timestamp_router(const making& from) {
    return std::make_unique<timestamp_router>(from, from.read(timestamp_router_options),
                                              "timestamp.format");
}

[[gnu::cold]] made_step make_message_time_router(const making& from) {
    return std::make_unique<message_time_router>(from, from.read(message_time_options));
}

}  // namespace weir::transforms::smt
