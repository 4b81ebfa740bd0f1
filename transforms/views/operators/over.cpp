// Each stored row has the results that were passed on with it. A flush starts at the first row
// whose frame contains a changed position, and slides the frame forwards until no further result
// can differ. If frames begin with the partition, a row also has the state of the functions, so
// that the next row can continue from it; the same state as before ends the pass.
#include "transforms/views/operators/over.hpp"

#include <algorithm>

#include "transforms/views/operators/frame_function.hpp"
#include "transforms/views/plan/needs.hpp"
#include "transforms/views/state/sorted_rows.hpp"

namespace weir::transforms::views {
namespace {

// The first key after all that begin with `prefix`.
std::string key_after(std::string prefix) {
    while (prefix.ends_with('\xff'))
        prefix.pop_back();
    ++prefix.back();
    return prefix;
}

// The frame of a row, as it moves through a partition.
class sliding_frame {
  public:
    sliding_frame(run_context& in, const plan_node& node, sorted_rows& rows, const slots& stored)
        : in_(in),
          node_(node),
          plan_(std::get<frame_plan>(node.details)),
          rows_(rows),
          stored_(stored),
          head_(rows),
          tail_(rows) {
        for (const auto& each : node.aggregates)
            functions.emplace_back(in, each, slides());
    }

    bool slides() const { return plan_.start.unit != frame_unit::unbounded; }
    void load(const sorted_row& row) { in_.read_row(stored_, row.row(in_.is_damaged)); }

    // The key from which on frames may contain the position.
    std::string first_reaching(const sorted_row& position) {
        const auto& end = plan_.end;
        if (end.unit == frame_unit::unbounded) return std::string(position.partition());
        if (end.unit == frame_unit::rows) return step_back(position, end.offset).first;
        if (end.value == no_slot) return std::string(position.peers());
        std::string out(position.key);
        for (sorted_rows::reverse_cursor before(rows_, position); before.next(); out = before.key) {
            if (limit_of(before.row(), end) < position.peers()) break;
        }
        return out;
    }

    // Before move_to(first, 0).
    void start_at(const sorted_row& first) {
        const auto partition = first.partition();
        for (auto& each : functions)
            each.read(nullptr);
        if (plan_.start.unit == frame_unit::values) {
            head_.start({limit_of(first, plan_.start), partition});
        } else if (slides()) {
            place_head(first, std::min<std::int64_t>(plan_.start.offset, 0));
        } else {
            continue_before(first);
        }
        if (slides())
            tail_.start({head_.row ? head_.row->key : key_after(std::string(partition)), partition},
                        head_.index);
    }

    void move_to(const sorted_row& row, std::int64_t index) {
        const auto& [start, end, is_reversed] = plan_;
        if (start.unit == frame_unit::values) low_ = limit_of(row, start);
        if (end.unit == frame_unit::values) high_ = limit_of(row, end);
        for (; head_.row; head_.next()) {
            if (end.unit == frame_unit::rows && head_.index > index + end.offset) break;
            if (end.unit == frame_unit::values && head_.row->peers() > high_) break;
            const data::arena::scope temporary(in_.memory);
            load(*head_.row);
            for (auto& each : functions)
                each.add(head_.row->peers().substr(row.parts.partition));
        }
        for (; slides() && tail_.row && tail_.index < head_.index; tail_.next()) {
            if (start.unit == frame_unit::rows ? tail_.index >= index + start.offset
                                               : tail_.row->peers() >= low_)
                break;
            const data::arena::scope temporary(in_.memory);
            load(*tail_.row);
            std::ranges::for_each(functions, &frame_function::remove);
        }
    }

    bool has_reached(std::string_view key) const { return !head_.row || key < head_.row->key; }

    // Whether a change at `key` cannot alter the rows after the current one, which is the
    // `distance`th after it.
    bool has_passed(std::string_view key, std::int64_t distance, bool is_state_same) const {
        if (plan_.start.unit == frame_unit::rows) return distance >= -plan_.start.offset;
        if (plan_.start.unit == frame_unit::values) return low_ > key;
        if (!is_state_same || plan_.end.unit == frame_unit::unbounded) return false;
        return plan_.end.unit == frame_unit::rows ? distance >= -plan_.end.offset
                                                  : key.substr(0, high_.size()) <= high_;
    }

    std::vector<frame_function> functions;

  private:
    // What the rows at that bound of the row's frame have as peers().
    std::string limit_of(const sorted_row& row, const frame_bound& bound) {
        if (bound.value == no_slot) return std::string(row.peers());
        const data::arena::scope temporary(in_.memory);
        std::string out(row.partition());
        in_.read_row(stored_, in_.memory.copy(row.row(in_.is_damaged)));
        in_.append_order(std::array{ordered_slot{bound.value, node_.rank.order.front().order}},
                         out);
        return out;
    }

    // The key, and how many rows there were.
    std::pair<std::string, std::int64_t> step_back(const sorted_row& from, std::int64_t rows) {
        sorted_rows::reverse_cursor before(rows_, from);
        std::int64_t steps = 0;
        while (steps < rows && before.next())
            ++steps;
        return {std::move(before.key), steps};
    }

    void place_head(const sorted_row& first, std::int64_t index) {
        const auto [key, steps] = step_back(first, -index);
        head_.start({key, first.partition()}, -steps);
        while (head_.row && head_.index < index)
            head_.next();
    }

    // Takes over the frame of the previous row.
    void continue_before(const sorted_row& first) {
        sorted_rows::reverse_cursor before(rows_, first);
        if (!before.next()) return head_.start({first.key, first.partition()});
        const auto previous = before.row();
        value_reader state(value_reader(previous.content, in_.is_damaged).bytes(), in_.is_damaged);
        for (auto& each : functions)
            each.read(&state);
        if (plan_.end.unit == frame_unit::rows) return place_head(first, plan_.end.offset);
        head_.start({key_after(limit_of(previous, plan_.end)), first.partition()});
    }

    run_context& in_;
    const plan_node& node_;
    const frame_plan& plan_;
    sorted_rows& rows_;
    const slots& stored_;
    sorted_rows::cursor head_;  // the next row to enter
    sorted_rows::cursor tail_;  // the next row to leave
    std::string low_;
    std::string high_;
};

class over_operator final : public row_operator {
  public:
    explicit over_operator(const operator_setup& setup)
        : row_operator(setup),
          keys_(without_window(node_.group, node_.input())),
          ties_(node_.input().ties),
          stored_(passed_slots(*in_.running, node_)),
          compared_(slots_read(node_)),
          rows_(in_.store, in_.is_damaged),
          frame_(in_, node_, rows_, stored_),
          current_(rows_) {
        const auto& frame = std::get<frame_plan>(node_.details);
        for (auto& [by, order] : ties_) {
            add_slots(compared_, {by});
            if (frame.is_reversed) order = {!order.is_descending, !order.nulls_first};
        }
        add_slots(stored_, {frame.start.value, frame.end.value});
        add_slots(stored_, error_key(node_.input()));
        if (const auto& window = node_.input().window) add_slots(stored_, {window->end});
        for (const auto& each : node_.aggregates) {
            add_slots(stored_, each.arguments);
            add_slots(stored_, {each.filter});
            results_.push_back(each.into);
        }
    }

    const datum* failed_input(std::size_t) const override {
        return is_failed(in_.doubt) ? &in_.doubt : in_.first_failed(compared_);
    }

    // A row may change the results of its whole partition.
    bool discards(std::size_t, bool checks_nulls) override {
        for (const auto each : node_.needed) {
            if (!contains(node_.group, each)) in_.row[each] = sql::failed_datum("");
        }
        return is_discarded_above(checks_nulls);
    }

    void push(std::int64_t weight, std::size_t) override {
        const auto parts = make_key();
        const auto size = key_.size();
        for (auto left = std::abs(weight); left > 0 && !in_.store.has_failed(); --left) {
            key_.resize(size);
            if (weight > 0) {
                rows_.add(key_, parts);
            } else {
                emit_stored(rows_.remove(key_, parts), -1);
            }
            if (!node_.emits_at_close && changed_.try_emplace(key_, parts).second)
                changed_bytes_ += key_.size() + changed_entry_bytes;
        }
        if (changed_bytes_ <= in_.cache_bytes_max) return;
        const saved_slots saved(in_, stored_);
        flush();
    }

    void flush() override {
        while (!changed_.empty()) {
            const auto first = changed_.extract(changed_.begin());
            update_from({first.key(), first.mapped()});
        }
        changed_bytes_ = 0;
    }

    void close(std::int64_t watermark_us) override {
        flush();
        const auto last = closed_keys(watermark_us);
        if (last.empty()) return;
        if (!node_.emits_at_close) return erase_range(in_.store, {prefix_, last});
        range_scan closed(in_.store);
        for (closed.start({prefix_, last}, 1); const auto* entry = closed.next();
             closed.start({prefix_, last}, 1)) {
            const auto first = rows_.read(*entry);
            frame_.start_at(first);
            for (current_.start({first.key, first.partition()}); current_.row; current_.next()) {
                const data::arena::scope temporary(in_.memory);
                compute_results();
                emit(1);
            }
            rows_.erase_partition(first);
            if (in_.is_damaged) return;
        }
    }

  private:
    static constexpr std::size_t changed_entry_bytes = 128;

    key_parts make_key() {
        key_parts out;
        begin_key(node_.input(), key_);
        out.head = key_.size();
        key_.push_back(sorted_rows::forwards);
        in_.append_key(keys_, key_);
        out.partition = key_.size();
        in_.append_order(node_.rank.order, key_);
        out.peers = key_.size();
        in_.append_order(ties_, key_);
        out.ties = key_.size();
        bytes_.clear();
        in_.append_row(stored_, bytes_);
        append_bytes(bytes_, key_);
        return out;
    }

    // A row has no content until its first flush.
    void emit_stored(std::string_view content, std::int64_t weight) {
        if (content.empty()) return;
        value_reader reader(content, in_.is_damaged);
        reader.bytes();
        in_.read_row(results_, reader.rest());
        emit(weight);
    }

    // Makes the current row that of the context.
    void compute_results() {
        frame_.move_to(*current_.row, current_.index);
        frame_.load(*current_.row);
        for (std::size_t index = 0; index < results_.size(); ++index) {
            const auto value = frame_.functions[index].finish();
            in_.row[results_[index]] =
                value ? *value : defer(value.error(), {}, 0).value_or(sql::null_datum());
        }
    }

    // Returns whether the state of the functions is the same as before.
    bool update_row() {
        const data::arena::scope temporary(in_.memory);
        compute_results();
        state_.clear();
        for (const auto& each : frame_.functions) {
            if (!frame_.slides()) each.write(state_);
        }
        bytes_.clear();
        append_bytes(state_, bytes_);
        const auto results_at = bytes_.size();
        in_.append_row(results_, bytes_);
        auto row = *current_.row;
        const auto before = std::exchange(row.content, bytes_);
        if (before == bytes_) return true;
        rows_.write(row);
        const auto old_state = before.empty() ? "" : value_reader(before, in_.is_damaged).bytes();
        const auto old_results =
            before.substr(before.empty() ? 0 : old_state.end() - before.begin());
        if (before.empty() || old_results != row.content.substr(results_at)) {
            emit_stored(before, -1);
            emit_stored(bytes_, 1);
        }
        return !before.empty() && old_state == state_;
    }

    // Also takes the later changes that the frame meets on its way.
    void update_from(const sorted_row& position) {
        const auto partition = position.partition();
        current_.start({frame_.first_reaching(position), partition});
        if (current_.row) frame_.start_at(*current_.row);
        std::string last_change(position.key);
        for (std::int64_t distance = 0; current_.row; current_.next()) {
            const bool is_state_same = update_row();
            while (!changed_.empty()) {
                const auto& next = changed_.begin()->first;
                if (!next.starts_with(partition)) break;
                if (next > current_.row->key && !frame_.has_reached(next)) break;
                last_change = std::move(changed_.extract(changed_.begin()).key());
                distance = 0;
            }
            if (current_.row->key <= last_change) continue;
            if (frame_.has_passed(last_change, ++distance, is_state_same)) return;
        }
    }

    slots keys_;
    std::vector<ordered_slot> ties_;
    slots stored_;
    slots compared_;
    slots results_;
    sorted_rows rows_;
    sliding_frame frame_;
    sorted_rows::cursor current_;
    std::map<std::string, key_parts> changed_;
    std::size_t changed_bytes_ = 0;
    std::string key_;
    std::string state_;
    std::string bytes_;
};

}  // namespace

operator_pointer make_over(const operator_setup& setup) {
    return std::make_unique<over_operator>(setup);
}

}  // namespace weir::transforms::views
