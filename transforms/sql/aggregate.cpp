#include "transforms/sql/aggregate.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <unordered_set>

#include "transforms/sql/functions/resolution.hpp"
#include "transforms/sql/functions/time_results.hpp"
#include "transforms/sql/functions/to_json.hpp"
#include "transforms/sql/values/decimal.hpp"
#include "transforms/sql/values/json_value.hpp"
#include "transforms/sql/values/size_limits.hpp"

namespace weir::transforms::sql {
namespace {

constexpr std::array<std::string_view, 22> names = {"count",
                                                    "sum",
                                                    "avg",
                                                    "min",
                                                    "max",
                                                    "bool_and",
                                                    "bool_or",
                                                    "every",
                                                    "string_agg",
                                                    "array_agg",
                                                    "jsonb_agg",
                                                    "json_agg",
                                                    "jsonb_object_agg",
                                                    "json_object_agg",
                                                    "percentile_cont",
                                                    "percentile_disc",
                                                    "stddev",
                                                    "stddev_pop",
                                                    "stddev_samp",
                                                    "variance",
                                                    "var_pop",
                                                    "var_samp"};

class count_of : public accumulator {
  public:
    bool add(call_context&, const datum&, const datum&) override {
        ++count_;
        return true;
    }
    bool finish(call_context&, datum& result) const override {
        result = integer_datum(count_);
        return true;
    }

  private:
    std::int64_t count_ = 0;
};

// Of whole numbers and decimals, exactly.
class exact_sum : public accumulator {
  public:
    exact_sum(type argument, type result, bool is_average)
        : is_whole_(argument.id != type_id::numeric), result_(result), is_average_(is_average) {}

    bool add(call_context& in, const datum& value, const datum&) override {
        datum sum;
        sum.is_null = false;
        const auto exact = is_whole_ ? decimal_of(value.integer) : value;
        if (!add_decimals(in, count_ == 0 ? decimal_of(0) : sum_.get(), exact, sum)) return false;
        sum_.set(sum, {type_id::numeric});
        ++count_;
        return true;
    }
    bool finish(call_context& in, datum& result) const override {
        result = null_datum();
        if (count_ == 0) return true;
        result = sum_.get();
        if (is_average_) return divide_decimals(in, sum_.get(), decimal_of(count_), result);
        if (result_.id != type_id::int8) return true;
        std::int64_t whole = 0;
        if (!integer_of_decimal(sum_.get(), whole)) return in.fail("bigint out of range");
        result = integer_datum(whole);
        return true;
    }

  private:
    bool is_whole_;
    type result_;
    bool is_average_;
    stored_value sum_;
    std::int64_t count_ = 0;
};

class real_sum : public accumulator {
  public:
    explicit real_sum(bool is_average) : is_average_(is_average) {}
    bool add(call_context&, const datum& value, const datum&) override {
        sum_ += value.real;
        ++count_;
        return true;
    }
    bool finish(call_context&, datum& result) const override {
        const auto divisor = is_average_ ? static_cast<double>(count_) : 1;
        result = count_ == 0 ? null_datum() : real_datum(sum_ / divisor);
        return true;
    }

  private:
    bool is_average_;
    double sum_ = 0;
    std::int64_t count_ = 0;
};

// `sign` is 1 or -1.
bool add_interval_to(call_context& in, const datum& value, __int128 sign, datum& sum) {
    return give_interval(in, sum.months + sign * value.months, sum.days + sign * value.days,
                         sum.integer + sign * value.integer, sum);
}

class interval_sum : public accumulator {
  public:
    explicit interval_sum(bool is_average) : is_average_(is_average) {}
    bool add(call_context& in, const datum& value, const datum&) override {
        if (!add_interval_to(in, value, 1, sum_)) return false;
        ++count_;
        return true;
    }
    bool finish(call_context& in, datum& result) const override {
        result = count_ == 0 ? null_datum() : sum_;
        if (count_ == 0 || !is_average_) return true;
        return scale_interval(in, sum_, static_cast<double>(count_), true, result);
    }

  private:
    bool is_average_;
    datum sum_ = interval_datum(0, 0, 0);
    std::int64_t count_ = 0;
};

// The values arrive sorted, each with the same fraction or array of fractions.
class percentile_of : public accumulator {
  public:
    explicit percentile_of(aggregate_call of) : call_(std::move(of)) {}
    bool add(call_context&, const datum& value, const datum& fraction) override {
        if (values_.empty()) fraction_ = copy_datum(fraction, *call_.second, memory_);
        values_.push_back(copy_datum(value, call_.argument, memory_));
        return true;
    }
    bool finish(call_context& in, datum& result) const override {
        if (fraction_.is_null || !call_.second->is_array) return value_at(in, fraction_, result);
        const auto items = in.memory.take_array<datum>(fraction_.size);
        for (std::size_t index = 0; index < items.size(); ++index) {
            if (!value_at(in, fraction_.items[index], items[index])) return false;
        }
        result = array_datum(items);
        return true;
    }

  private:
    bool value_at(call_context& in, const datum& fraction, datum& result) const {
        result = null_datum();
        if (fraction.is_null) return true;
        const auto count = static_cast<double>(values_.size());
        const double place = call_.name == "percentile_cont"
                                 ? fraction.real * (count - 1)
                                 : std::max(std::ceil(fraction.real * count) - 1, 0.0);
        const auto index = static_cast<std::size_t>(place);
        const double share = place - std::floor(place);
        result = values_[index];
        if (share == 0) return true;
        auto next = values_[index + 1];
        if (call_.argument.id == type_id::float8) {
            result.real += share * (next.real - result.real);
            return true;
        }
        datum part;
        return add_interval_to(in, result, -1, next) &&
               scale_interval(in, next, share, false, part) && add_interval_to(in, part, 1, result);
    }

    aggregate_call call_;
    connect::data::arena memory_;
    datum fraction_;
    std::vector<datum> values_;
};

class extreme_of : public accumulator {
  public:
    extreme_of(type of, bool is_greatest) : type_(of), is_greatest_(is_greatest) {}
    bool add(call_context& in, const datum& value, const datum&) override {
        const auto& known = best_.get();
        const int order = known.is_null ? 0 : order_of(value, known, type_, in.memory);
        if (known.is_null || (order != 0 && (order > 0) == is_greatest_)) best_.set(value, type_);
        return true;
    }
    bool finish(call_context&, datum& result) const override {
        result = best_.get();
        return true;
    }

  private:
    type type_;
    bool is_greatest_;
    stored_value best_;
};

class truth : public accumulator {
  public:
    explicit truth(bool is_all) : is_all_(is_all) {}
    bool add(call_context&, const datum& value, const datum&) override {
        const bool is_true = value.integer != 0;
        found_ = !found_ ? is_true : is_all_ ? *found_ && is_true : *found_ || is_true;
        return true;
    }
    bool finish(call_context&, datum& result) const override {
        result = found_ ? boolean_datum(*found_) : null_datum();
        return true;
    }

  private:
    bool is_all_;
    std::optional<bool> found_;
};

class joined_text : public accumulator {
  public:
    bool add(call_context& in, const datum& value, const datum& separator) override {
        const auto before = has_any_ && !separator.is_null ? separator.text() : "";
        if (!check_text_size(in, text_.size() + before.size() + value.size)) return false;
        has_any_ = true;
        text_.append(before).append(value.text());
        return true;
    }
    bool finish(call_context& in, datum& result) const override {
        result = has_any_ ? text_datum(in.memory.copy(text_)) : null_datum();
        return true;
    }

  private:
    std::string text_;
    bool has_any_ = false;
};

// Nulls are in it, too.
class collected : public accumulator {
  public:
    explicit collected(type of) : type_(of) {}
    bool add(call_context& in, const datum& value, const datum&) override {
        if (!check_array_size(in, items_.size() + 1)) return false;
        items_.push_back(copy_datum(value, type_, memory_));
        return true;
    }
    bool finish(call_context&, datum& result) const override {
        result = items_.empty() ? null_datum() : array_datum(items_);
        return true;
    }

  private:
    type type_;
    connect::data::arena memory_;
    std::vector<datum> items_;
};

// An array of the values, or an object of the values as names and the second arguments.
class collected_json : public accumulator {
  public:
    explicit collected_json(const aggregate_call& of) : type_(of.argument), is_object_(of.second) {}
    bool add(call_context& in, const datum& value, const datum& second) override {
        if (is_object_ && value.is_null) return in.fail("field name must not be null");
        if (!check_text_size(in, memory_.used_bytes())) return false;
        json made;
        if (!to_json(in, type_, value, made)) return false;
        keep(made, in);
        if (is_object_) keep(second.is_null ? connect::data::make_null() : *second.json, in);
        return true;
    }
    bool finish(call_context& in, datum& result) const override {
        result = null_datum();
        if (items_.empty()) return true;
        const auto made =
            is_object_ ? json_object(items_, in.memory) : connect::data::make_array(items_);
        return check_json_size(in, items_, 1) && give_json(in, made, result);
    }

  private:
    void keep(const json& of, call_context& in) {
        items_.push_back(connect::data::deep_copy(sorted_json(of, in.memory), memory_));
    }

    type type_;
    bool is_object_;
    connect::data::arena memory_;
    std::vector<json> items_;
};

class distinct : public accumulator {
  public:
    distinct(const aggregate_call& of, std::unique_ptr<accumulator> inner)
        : type_(of.argument), second_(of.second), inner_(std::move(inner)) {}
    bool add(call_context& in, const datum& value, const datum& second) override {
        std::string identity;
        append_identity(value, type_, in.memory, identity);
        if (second_) append_identity(second, *second_, in.memory, identity);
        return !seen_.insert(std::move(identity)).second || inner_->add(in, value, second);
    }
    bool finish(call_context& in, datum& result) const override {
        return inner_->finish(in, result);
    }

  private:
    type type_;
    std::optional<type> second_;
    std::unique_ptr<accumulator> inner_;
    std::unordered_set<std::string> seen_;
};

std::unique_ptr<accumulator> make_plain(const aggregate_call& of) {
    if (of.name == "count") return std::make_unique<count_of>();
    if (of.name == "min" || of.name == "max")
        return std::make_unique<extreme_of>(of.argument, of.name == "max");
    if (of.name == "bool_or") return std::make_unique<truth>(false);
    if (of.name == "bool_and" || of.name == "every") return std::make_unique<truth>(true);
    if (of.name == "string_agg") return std::make_unique<joined_text>();
    if (of.name == "array_agg") return std::make_unique<collected>(of.argument);
    if (of.name.starts_with("json")) return std::make_unique<collected_json>(of);
    if (is_percentile(of.name)) return std::make_unique<percentile_of>(of);
    const bool is_average = of.name == "avg";
    if (of.argument.id == type_id::interval) return std::make_unique<interval_sum>(is_average);
    const bool is_real = of.argument.id == type_id::float4 || of.argument.id == type_id::float8;
    if (is_real) return std::make_unique<real_sum>(is_average);
    return std::make_unique<exact_sum>(of.argument, of.result, is_average);
}

}  // namespace

std::span<const std::string_view> aggregate_names() {
    return names;
}

bool is_aggregate(std::string_view name) {
    return std::ranges::find(names, name) != names.end();
}

bool is_percentile(std::string_view name) {
    return name == "percentile_cont" || name == "percentile_disc";
}

bool is_variance(std::string_view name) {
    return is_aggregate(name) && (name.starts_with("stddev") || name.starts_with("var"));
}

std::expected<aggregate_call, std::string> resolve_aggregate(std::string_view name, type argument) {
    aggregate_call out{.name = std::string(name), .argument = argument, .result = argument};
    const auto wrong = [&] {
        return std::unexpected(
            fmt::format("function does not exist: {}({})", name, name_of(argument)));
    };
    if (argument == unknown_type) out.argument = out.result = text_type;
    const bool is_duration = argument == type{type_id::interval} || argument == type{type_id::time};
    if (name == "count") {
        out.result = {type_id::int8};
    } else if (name == "bool_and" || name == "bool_or" || name == "every") {
        if (!is_coercible(argument, boolean_type)) return wrong();
        out.argument = out.result = boolean_type;
    } else if (name == "string_agg") {
        if (!is_coercible(argument, text_type)) return wrong();
        out.argument = out.result = text_type;
        out.second = text_type;
    } else if (name.starts_with("json")) {
        out.result = {type_id::jsonb};
        out.takes_nulls = true;
        if (!name.contains("object")) return out;
        if (argument.is_array || argument.id == type_id::jsonb) return wrong();
        out.argument = text_type;
        out.second = out.result;
    } else if (name == "array_agg") {
        if (argument.is_array) return wrong();
        out.result = out.argument.array();
        out.takes_nulls = true;
    } else if (is_percentile(name)) {
        out.second = type{type_id::float8};
        if (name == "percentile_disc") return out;
        out.argument = out.result = {is_duration ? type_id::interval : type_id::float8};
        if (!is_coercible(argument, out.argument)) return wrong();
    } else if ((name == "sum" || name == "avg") && is_duration) {
        out.argument = out.result = {type_id::interval};
    } else if (name == "sum" || name == "avg" || is_variance(name)) {
        // Values of records may have a fraction.
        if (argument.id == type_id::dynamic) out.argument = out.result = {type_id::numeric};
        if (category_of(out.argument) != type_category::number) return wrong();
        const auto id = out.argument.id;
        const bool is_real = id == type_id::float4 || id == type_id::float8;
        const bool is_short = id == type_id::int2 || id == type_id::int4;
        out.result = {is_real && name != "sum"    ? type_id::float8
                      : is_real                   ? id
                      : is_short && name == "sum" ? type_id::int8
                                                  : type_id::numeric};
    } else if (name != "min" && name != "max") {
        return std::unexpected(fmt::format("{} is not supported", name));
    }
    return out;
}

std::unique_ptr<accumulator> make_accumulator(const aggregate_call& of) {
    auto out = make_plain(of);
    if (of.is_distinct) out = std::make_unique<distinct>(of, std::move(out));
    return out;
}

}  // namespace weir::transforms::sql
