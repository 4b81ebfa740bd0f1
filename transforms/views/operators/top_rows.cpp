#include "transforms/views/operators/top_rows.hpp"

#include <algorithm>

#include "transforms/views/state/key_index.hpp"

namespace weir::transforms::views {
namespace {

// The note of a row has two lengths within its key: of the partition, and of what peers share.
constexpr int peer_shift = 31;

std::string_view partition_of(const counted_row& row) {
    return row.key.substr(0, static_cast<std::size_t>(row.note) % (std::size_t{1} << peer_shift));
}

struct ranked_row {
    counted_row stored;
    std::int64_t rank = 0;
    std::int64_t copies = 0;  // within the limit
};
using ranked_rows = std::vector<ranked_row>;

// Ranks the rows of one partition, which it is given in order.
class rank_counter {
  public:
    explicit rank_counter(const rank_plan& of) : plan_(&of) {}

    ranked_row next(const counted_row& row) {
        const auto peers = row.key.substr(0, static_cast<std::size_t>(row.note >> peer_shift));
        const bool is_numbered = plan_->function == rank_function::row_number;
        if (is_numbered || peers != peers_) {
            rank_ = (plan_->function == rank_function::dense_rank ? rank_ : rows_) + 1;
            if (!is_numbered) peers_ = peers;
        }
        rows_ += row.count;
        if (rank_ > plan_->limit) return {row, rank_, 0};
        return {row, rank_,
                is_numbered ? std::min(row.count, plan_->limit - rank_ + 1) : row.count};
    }

    bool is_complete() const {
        return plan_->function == rank_function::row_number && rows_ >= plan_->limit;
    }

  private:
    const rank_plan* plan_;
    std::string peers_;
    std::int64_t rank_ = 0;
    std::int64_t rows_ = 0;
};

class top_operator final : public row_operator {
  public:
    explicit top_operator(const operator_setup& setup)
        : row_operator(setup),
          rank_(node_.rank),
          keys_(without_window(node_.group, node_.input())),
          stored_(passed_slots(*in_.running, node_)),
          shows_rank_(contains(node_.needed, rank_.into)),
          keeps_all_(!node_.input().is_stream || rank_.limit == no_limit),
          defers_errors_(node_.is_value && !node_.input().is_stream && !node_.emits_at_close),
          entries_(in_.store),
          compared_(node_.group) {
        for (const auto* order : {&rank_.order, &node_.input().ties}) {
            for (const auto& each : *order)
                add_slots(compared_, {each.by});
        }
        add_slots(compared_, {rank_.last_tie});
        // Without a limit it only sorts, and a query shows no row if any has an error.
        if (rank_.limit == no_limit && rank_.into == no_slot) add_slots(compared_, stored_);
    }

    const datum* failed_input(std::size_t) const override {
        return defers_errors_ ? nullptr : failed_order();
    }

    // A row changes the ranks of its whole partition.
    bool discards(std::size_t, bool checks_nulls) override {
        for (const auto each : node_.needed) {
            if (!contains(node_.group, each)) in_.row[each] = sql::failed_datum("");
        }
        return is_discarded_above(checks_nulls);
    }

    void push(std::int64_t weight, std::size_t) override {
        if (const auto* error = in_.has_deferred ? failed_order() : nullptr) [[unlikely]]
            return push_error(*error, weight);
        begin_key(node_.input(), key_);
        in_.append_key(keys_, key_);
        auto* partition = keeps_all_ && node_.emits_at_close ? nullptr : &find_partition();
        counted_row row{.count = weight, .note = std::ssize(key_)};
        in_.append_order(rank_.order, key_);
        if (rank_.function != rank_function::row_number) row.note |= std::ssize(key_) << peer_shift;
        in_.append_order(node_.input().ties, key_);
        if (rank_.last_tie != no_slot) in_.append_key({rank_.last_tie}, key_);
        row.row_at = key_.size();
        in_.append_row(stored_, key_);
        row.key = key_;
        if (keeps_all_) {
            add_counted(in_.store, row, in_.is_damaged);
        } else {
            add_candidate(*partition, row);
        }
        // A flush costs as much as the first rows of a partition, so they do not count.
        if (cached_bytes() <= in_.cache_bytes_max + largest_read_bytes_ * 2) return;
        const saved_slots saved(in_, stored_);
        flush();
    }

    // A row may move between partitions, so all removals come first.
    void flush() override {
        for (std::size_t index = 0; index < cached_.size(); ++index) {
            auto& each = cached_[index];
            if (keeps_all_) {
                each.after = read_top(index_.key(index));
            } else {
                store_candidates(each);
            }
            if (!node_.emits_at_close) emit_changed(each, -1);
        }
        for (const auto& each : cached_) {
            if (!node_.emits_at_close) emit_changed(each, 1);
        }
        cached_.clear();
        index_.clear();
        cached_rows_ = largest_read_bytes_ = 0;
    }

    void close(std::int64_t watermark_us) override {
        flush();
        const auto last = closed_keys(watermark_us);
        if (last.empty()) return;
        rank_counter counter(rank_);
        key_.clear();
        entries_.start({prefix_, last});
        while (const auto* each = entries_.next()) {
            in_.store.erase(each->key);
            if (!node_.emits_at_close) continue;
            const auto row = read_counted(*each, in_.is_damaged);
            if (partition_of(row) != key_) {
                key_ = partition_of(row);
                counter = rank_counter(rank_);
            }
            emit_ranked(counter.next(row), 1);
        }
    }

  private:
    struct partition_change {
        ranked_rows before;
        ranked_rows after = {};  // of a stream until a flush: the candidates, in any order
        std::size_t trimmed_size = 0;
        std::string_view rejected = {};  // a key that is known to be beyond the limit
    };

    const datum* failed_order() const {
        return is_failed(in_.doubt) ? &in_.doubt : in_.first_failed(compared_);
    }

    // Postgres runs a scalar subquery only if its value is read. So a row that has no known place
    // comes first, with the error in all its columns. If errors are tolerated, it is left out.
    [[gnu::cold]] void push_error(datum error, std::int64_t weight) {
        std::string key = prefix_;
        key.append(rank_.order.size() + node_.input().ties.size() + 2, '\0');
        const auto row_at = key.size();
        {
            const saved_slots saved(in_, stored_);
            for (const auto each : stored_)
                in_.row[each] = error;
            in_.append_row(stored_, key);
        }
        const bool is_stored = weight > 0 ? !in_.running->options.definition.is_tolerant
                                          : in_.store.get(key).has_value();
        if (!is_stored) {
            if (!is_discarded_by({this})) raise(error, weight);
            return;
        }
        key_ = prefix_;
        find_partition();
        add_counted(in_.store, {key, row_at, weight, std::ssize(prefix_)}, in_.is_damaged);
    }

    std::size_t cached_bytes() const {
        return index_.bytes() + cached_.size() * sizeof(partition_change) +
               cached_rows_ * sizeof(ranked_row) * 2;
    }

    ranked_rows read_top(std::string_view partition) {
        ranked_rows out;
        rank_counter counter(rank_);
        entries_.start({partition},
                       static_cast<std::size_t>(std::clamp<std::int64_t>(rank_.limit, 1, 1000)));
        while (const auto* each = counter.is_complete() ? nullptr : entries_.next()) {
            auto row = counter.next(read_counted(*each, in_.is_damaged));
            if (row.copies <= 0) break;
            row.stored.key = index_.memory().copy(row.stored.key);
            out.push_back(row);
        }
        cached_rows_ += out.size();
        return out;
    }

    partition_change& find_partition() {
        const auto number = index_.insert(key_);
        if (number < cached_.size()) return cached_[number];
        const auto bytes = cached_bytes();
        auto& out = cached_.emplace_back(read_top(key_));
        largest_read_bytes_ = std::max(largest_read_bytes_, cached_bytes() - bytes);
        if (!keeps_all_) out.after = out.before;
        out.trimmed_size = out.after.size();
        return out;
    }

    void add_candidate(partition_change& into, counted_row row) {
        if (!into.rejected.empty() && row.key >= into.rejected) return;
        row.key = index_.memory().copy(row.key);
        into.after.push_back({row});
        ++cached_rows_;
        if (into.after.size() > into.trimmed_size * 2 + 1) trim(into);
    }

    static std::string_view key_of(const ranked_row& row) { return row.stored.key; }

    void trim(partition_change& of) {
        auto& rows = of.after;
        std::ranges::sort(rows, {}, key_of);
        rank_counter counter(rank_);
        std::size_t kept = 0;
        for (std::size_t index = 0; index < rows.size(); ++index) {
            auto row = rows[index].stored;
            while (index + 1 < rows.size() && key_of(rows[index + 1]) == row.key)
                row.count += rows[++index].stored.count;
            rows[kept] = counter.next(row);
            if (rows[kept].copies <= 0) {
                of.rejected = row.key;
                break;
            }
            ++kept;
        }
        cached_rows_ -= rows.size() - kept;
        rows.resize(kept);
        of.trimmed_size = kept;
    }

    static const ranked_row* find_in(const ranked_rows& rows, const ranked_row& wanted) {
        const auto found = std::ranges::lower_bound(rows, key_of(wanted), {}, key_of);
        return found != rows.end() && key_of(*found) == key_of(wanted) ? &*found : nullptr;
    }

    void store_candidates(partition_change& of) {
        trim(of);
        for (const auto& each : of.before) {
            if (find_in(of.after, each) == nullptr) in_.store.erase(each.stored.key);
        }
        for (const auto& each : of.after) {
            const auto* known = find_in(of.before, each);
            if (known == nullptr || known->stored.count != each.stored.count)
                write_counted(in_.store, each.stored);
        }
    }

    void emit_changed(const partition_change& of, std::int64_t sign) {
        for (const auto& each : sign < 0 ? of.before : of.after) {
            const auto* other = find_in(sign < 0 ? of.after : of.before, each);
            const bool is_same = other != nullptr && other->copies == each.copies &&
                                 (other->rank == each.rank || !shows_rank_);
            if (!is_same) emit_ranked(each, sign);
        }
    }

    void emit_ranked(const ranked_row& row, std::int64_t sign) {
        const auto copies = row.copies - std::max<std::int64_t>(rank_.offset - row.rank + 1, 0);
        const bool differ = shows_rank_ && rank_.function == rank_function::row_number;
        for (std::int64_t copy = 0; copy < copies; copy += differ ? 1 : copies) {
            const data::arena::scope temporary(in_.memory);
            in_.read_row(stored_, row.stored.row());
            if (shows_rank_) in_.row[rank_.into] = sql::integer_datum(row.rank + copy);
            emit(differ ? sign : sign * copies);
        }
    }

    const rank_plan& rank_;
    slots keys_;
    slots stored_;
    bool shows_rank_;
    bool keeps_all_;
    bool defers_errors_;

    key_index index_;
    std::vector<partition_change> cached_;
    std::size_t cached_rows_ = 0;
    std::size_t largest_read_bytes_ = 0;
    range_scan entries_;
    slots compared_;
    std::string key_;
};

}  // namespace

operator_pointer make_top_rows(const operator_setup& setup) {
    return std::make_unique<top_operator>(setup);
}

}  // namespace weir::transforms::views
