#include "transforms/views/operators/join.hpp"

#include <algorithm>

#include "transforms/views/operators/doubtful_rows.hpp"
#include "transforms/views/operators/waiting_rows.hpp"
#include "transforms/views/state/key_index.hpp"

namespace weir::transforms::views {
namespace {

// Undoes what one pair of rows has done to the context.
struct match_scope {
    explicit match_scope(run_context& in) : memory(in.memory), doubt(in) {}
    data::arena::scope memory;
    saved_doubt doubt;
};

// A stored key is the window, the join's key, the side, for an interval the time, and the row. So
// the rows that meet are neighbours in the store.
class join_operator : public row_operator {
  public:
    explicit join_operator(const operator_setup& setup)
        : row_operator(setup), join_(node_.join), others_(in_.store) {}

    // A left row keeps its doubt, and a right one becomes one of the doubtful_rows.
    const datum* failed_input(std::size_t side) const override {
        const auto& keys = join_.keys[side];
        if (join_.kind == join_kind::full && is_failed(in_.doubt)) return &in_.doubt;
        if (side == 0 && join_.kind == join_kind::mark && join_.method != join_method::interval)
            return nullptr;
        if (side == 0 || join_.kind == join_kind::full || join_.method == join_method::interval)
            return in_.first_failed(keys);
        return !keys.empty() && is_failed(in_.row[keys.front()]) ? &in_.row[keys.front()] : nullptr;
    }

    bool discards(std::size_t side, bool checks_nulls) override {
        if (!is_tracked(side) && has_null_key(side)) return true;
        if (side == 1 && !yields_pairs()) return false;
        for (const auto each : join_.stored[1 - side])
            in_.row[each] = sql::failed_datum("");
        if (join_.kind == join_kind::mark) in_.row[node_.into] = sql::failed_datum("");
        if (!is_discarded_above(checks_nulls)) return false;
        if (!checks_nulls || !is_tracked(1 - side)) return true;
        in_.set_null(join_.stored[side]);
        return is_discarded_above(false);
    }

  protected:
    bool has_null_key(std::size_t side) const {
        return std::ranges::any_of(join_.keys[side], [&](slot each) {
            return in_.row[each].is_null && !is_failed(in_.row[each]);
        });
    }

    bool yields_pairs() const {
        return join_.kind != join_kind::semi && join_.kind != join_kind::anti &&
               join_.kind != join_kind::mark;
    }

    // Whether the result also depends on whether a row of that side has any match.
    bool is_tracked(std::size_t side) const {
        return side == 0 ? join_.kind != join_kind::inner : join_.kind == join_kind::full;
    }

    // Appends the join's key to `own_`, and makes `other_` the prefix of the rows that have it.
    void complete_keys(std::size_t side) {
        in_.append_key(join_.keys[side], own_);
        other_.assign(own_).push_back(static_cast<char>(1 - side));
        own_.push_back(static_cast<char>(side));
    }

    // The note of a row is its number of matches.
    void store_row(std::size_t side, counted_row change) {
        change.row_at = own_.size();
        in_.append_row(join_.stored[side], own_);
        if (in_.has_deferred) in_.append_doubt(own_);
        change.key = own_;
        add_counted(in_.store, change, in_.is_damaged);
        own_.resize(change.row_at);
    }

    // The row of one side, with nulls for the other.
    void emit_alone(std::size_t side, std::int64_t weight) {
        const saved_slots saved(in_, join_.stored[1 - side]);
        in_.set_null(join_.stored[1 - side]);
        emit(weight);
    }

    void emit_tracked(std::size_t side, std::int64_t weight, bool has_match) {
        if (!is_tracked(side)) return;
        if (join_.kind == join_kind::mark) in_.row[node_.into] = sql::boolean_datum(has_match);
        if (join_.kind == join_kind::mark || has_match == (join_.kind == join_kind::semi))
            emit_alone(side, weight);
    }

    // A key that has failed becomes the mark, whose reader may not need it.
    void emit_keyless(std::size_t side, std::int64_t weight) {
        const auto* failed = side == 0 ? in_.first_failed(join_.keys[0]) : nullptr;
        if (failed == nullptr || join_.kind != join_kind::mark)
            return emit_tracked(side, weight, false);
        in_.row[node_.into] = *failed;
        emit(weight);
    }

    const join_plan& join_;
    range_scan others_;
    std::string own_;
    std::string other_;
};

// A join whose right side may have doubtful_rows.
class table_join : public join_operator {
  public:
    explicit table_join(const operator_setup& setup)
        : join_operator(setup),
          doubtful_(in_, node_, prefix_,
                    [this](const datum& error, std::int64_t pairs) { raise(error, pairs); }) {}

  protected:
    // False if the current row is an ordinary one.
    bool take_doubtful(std::int64_t weight, std::size_t side) {
        if (!in_.has_deferred || side == 0) return false;
        const auto* error = is_failed(in_.doubt) ? &in_.doubt : in_.first_failed(join_.keys[1]);
        if (error == nullptr) return false;
        if (is_discarded_by({this, side})) return true;
        const auto& right = node_.inputs[1]->yields;
        // An error expires with the window of the pair.
        if (right.window) in_.row[node_.yields.window->end] = in_.row[right.window->end];
        begin_key(right, own_);
        doubtful_.add(*error, weight, own_);
        return true;
    }

    // `own_` has no key yet.
    void meet_doubtful(std::int64_t weight, std::size_t side) {
        if (side == 0 && doubtful_.may_exist()) [[unlikely]]
            doubtful_.meet(weight, own_);
    }

  private:
    doubtful_rows doubtful_;
};

// Rows with one key all match each other unless there is a further condition. Only then are matches
// counted, which writes each matching row again.
class stored_join final : public table_join {
  public:
    explicit stored_join(const operator_setup& setup)
        : table_join(setup),
          waiting_{{{in_, node_.inputs[0]->needed}, {in_, node_.inputs[1]->needed}}} {}

    void push(std::int64_t weight, std::size_t side) override {
        if (take_doubtful(weight, side)) return;
        if (in_.has_null(join_.keys[side])) return emit_keyless(side, weight);
        if (is_summed_[side]) weight = waiting_[side].absorb(weight);
        if (weight == 0) return;
        const auto matches_before = in_.matches_read;
        apply(weight, side);
        if (!is_summed_[side] && in_.matches_read - matches_before >= costly_matches_min)
            note_costly_change(weight, side);
    }

    void flush() override {
        if (costly_keys_.size() > 0) costly_keys_.clear();
        for (std::size_t side = 0; side < 2; ++side) {
            while (is_summed_[side]) {
                const data::arena::scope temporary(in_.memory);
                const auto weight = waiting_[side].take_first();
                is_summed_[side] = weight != 0;
                if (weight != 0) apply(weight, side);
                in_.doubt = {};
            }
        }
    }

    void close(std::int64_t watermark_us) override {
        flush();
        if (const auto last = closed_keys(watermark_us); !last.empty())
            erase_range(in_.store, {prefix_, last});
    }

  private:
    // Here or in the joins above.
    static constexpr std::uint64_t costly_matches_min = 4;
    static constexpr std::size_t costly_keys_bytes_max = std::size_t{1} << 20;

    // Summing slows down rows that change once or have few matches. So it begins for a side only
    // when a step removes a row with many matches under a key that it has changed before.
    void note_costly_change(std::int64_t weight, std::size_t side) {
        const auto known = costly_keys_.size();
        is_summed_[side] = costly_keys_.insert(other_) < known && weight < 0;
        if (costly_keys_.bytes() > costly_keys_bytes_max) costly_keys_.clear();
    }

    void apply(std::int64_t weight, std::size_t side) {
        begin_key(node_.inputs[side]->yields, own_);
        meet_doubtful(weight, side);
        complete_keys(side);
        const bool has_match =
            node_.conditions.empty() ? match_all(weight, side) : match_each(weight, side);
        emit_tracked(side, weight, has_match);
    }

    bool match_all(std::int64_t weight, std::size_t side) {
        const auto is_only_match = [&] {
            return is_tracked(1 - side) && !first_with(in_.store, own_);
        };
        if (weight < 0) store_row(side, {.count = weight});
        const bool changes_others = is_only_match();
        bool has_match = false;
        if (yields_pairs() || changes_others) {
            others_.start({other_});
            while (const auto* each = others_.next()) {
                const match_scope temporary(in_);
                emit_match(read_other(*each, side), weight, side, changes_others);
                has_match = true;
            }
        } else {
            has_match = side == 0 && first_with(in_.store, other_);
        }
        if (weight > 0) store_row(side, {.count = weight});
        return has_match;
    }

    bool match_each(std::int64_t weight, std::size_t side) {
        std::int64_t matches = 0;
        others_.start({other_});
        while (const auto* each = others_.next()) {
            const match_scope temporary(in_);
            auto other = read_other(*each, side);
            if (!holds(weight * other.count)) continue;
            matches += other.count;
            const bool changes = other.note == 0 || other.note + weight == 0;
            other.note += weight;
            if (is_tracked(1 - side)) write_counted(in_.store, other);
            emit_match(other, weight, side, changes);
        }
        store_row(side, {.count = weight, .note = is_tracked(side) ? matches : 0});
        return matches > 0;
    }

    counted_row read_other(const data::state_entry& entry, std::size_t side) {
        ++in_.matches_read;
        const auto out = read_counted(entry, in_.is_damaged);
        in_.read_row(join_.stored[1 - side], out.row());
        return out;
    }

    // `is_only`: the other row gains its first match, or loses its last.
    void emit_match(const counted_row& other, std::int64_t weight, std::size_t side, bool is_only) {
        if (is_only) emit_tracked(1 - side, -other.count, weight < 0);
        if (yields_pairs()) emit(weight * other.count);
        if (is_only) emit_tracked(1 - side, other.count, weight > 0);
    }

    std::array<waiting_rows, 2> waiting_;
    std::array<bool, 2> is_summed_ = {};
    key_index costly_keys_;
};

// Only the table is stored, and its changes yield nothing.
class lookup_join final : public table_join {
  public:
    using table_join::table_join;

    void push(std::int64_t weight, std::size_t side) override {
        if (take_doubtful(weight, side)) return;
        if (in_.has_null(join_.keys[side])) return emit_keyless(side, weight);
        own_ = prefix_;
        meet_doubtful(weight, side);
        complete_keys(side);
        if (side == 1) return store_row(side, {.count = weight});
        bool has_match = false;
        others_.start({other_}, 2);
        while (const auto* each = others_.next()) {
            const saved_doubt saved(in_);
            const auto other = read_counted(*each, in_.is_damaged);
            // The event's gate keeps the values beyond this loop.
            in_.read_row(join_.stored[1], in_.memory.copy(other.row()));
            if (!holds(weight)) continue;
            has_match = true;
            if (!yields_pairs() || in_.event.error) break;
            emit(weight * other.count);
        }
        emit_tracked(0, weight, has_match);
    }

    void probe() override {
        in_.set_null(join_.stored[1]);
        next_.to->probe();
    }
};

// After an edit of the bounds, a replay uses the former ones. It then finds the matches that were
// published, and closes the same events. The present bounds apply to the events that remain.
class interval_join final : public join_operator {
  public:
    using join_operator::join_operator;

    void push(std::int64_t weight, std::size_t side) override {
        const bool may_match = !in_.has_null(join_.keys[side]);
        if (!may_match && !is_tracked(side)) return;
        const auto time_us = in_.row[join_.times[side]].integer;
        const bool is_former = in_.is_replaying && node_.is_edited;
        const auto low_us = is_former ? join_.former_low_us : join_.low_us;
        const auto high_us = is_former ? join_.former_high_us : join_.high_us;
        const auto first_us = side == 0 ? time_us + low_us : time_us - high_us;
        const auto last_us = side == 0 ? time_us + high_us : time_us - low_us;
        own_.assign(prefix_).push_back(event_part);
        complete_keys(side);
        others_.start({timed_key(other_, first_us), timed_key(other_, last_us)});
        const bool has_match = may_match && match(weight, side);
        if (has_match) emit_tracked(side, weight, true);
        append_ordered_time(time_us, own_);
        store_row(side, {.count = weight, .note = has_match ? 1 : 0});
        const auto closing_us = side == 0 ? last_us : std::max(last_us, time_us - join_.low_us);
        const auto* left_kind = is_former ? "f" : "l";
        in_.store.put(timed_key(prefix_ + closing_part, closing_us + 1) + own_,
                      side == 0 ? left_kind : "r");
    }

    void end_replay() override {
        if (!node_.is_edited) return;
        const auto index = prefix_ + closing_part;
        range_scan entries(in_.store, {index});
        while (const auto* each = entries.next()) {
            if (each->value != "f") continue;
            value_reader key(each->key.substr(index.size()), in_.is_damaged);
            auto moved =
                timed_key(index, key.ordered_time() - join_.former_high_us + join_.high_us);
            moved.append(key.rest());
            in_.store.erase(each->key);
            in_.store.put(moved, "l");
        }
    }

    void close(std::int64_t watermark_us) override {
        const auto index = prefix_ + closing_part;
        const auto last = timed_key(index, watermark_us);
        range_scan closed(in_.store, {index, last});
        while (const auto* each = closed.next()) {
            others_.start({each->key.substr(std::min(last.size(), each->key.size()))});
            while (const auto* entry = others_.next()) {
                const data::arena::scope temporary(in_.memory);
                const auto event = read_counted(*entry, in_.is_damaged);
                in_.store.erase(entry->key);
                if (each->value == "r" || event.note != 0 || !is_tracked(0)) continue;
                in_.read_row(join_.stored[0], event.row());
                emit_tracked(0, event.count, false);
            }
            in_.store.erase(each->key);
        }
    }

    std::int64_t closing_time(std::int64_t time_us) const override {
        return time_us +
               std::max(
                   {join_.high_us, join_.former_high_us, -join_.low_us, -join_.former_low_us}) +
               1;
    }

  private:
    static constexpr char closing_part = 'c';  // the closing time, then the prefix of its events
    static constexpr char event_part = 'e';

    bool match(std::int64_t weight, std::size_t side) {
        bool has_match = false;
        while (const auto* each = others_.next()) {
            const match_scope temporary(in_);
            auto other = read_counted(*each, in_.is_damaged);
            in_.read_row(join_.stored[1 - side], other.row());
            if (!holds(weight * other.count)) continue;
            has_match = true;
            if (yields_pairs()) emit(weight * other.count);
            if (!is_tracked(1 - side) || std::exchange(other.note, 1) != 0) continue;
            write_counted(in_.store, other);
            emit_tracked(0, other.count, true);
        }
        return has_match;
    }
};

}  // namespace

operator_pointer make_join(const operator_setup& setup) {
    const auto method = setup.node.join.method;
    if (method == join_method::lookup) return std::make_unique<lookup_join>(setup);
    if (method == join_method::interval) return std::make_unique<interval_join>(setup);
    return std::make_unique<stored_join>(setup);
}

}  // namespace weir::transforms::views
