#include "connectors/iceberg/verify/row_comparison.hpp"

#include <algorithm>
#include <numeric>

#include "base/text/lists.hpp"
#include "connect/cdc/suspect.hpp"

namespace weir::connectors::iceberg::verify {
namespace {

using connect::cdc::observation;
using connect::cdc::row_state;
using connect::cdc::row_verdict;

constexpr int range_bits = 18;
constexpr std::uint64_t listed_rows_max = 2 << 20;
constexpr std::size_t suspect_bytes_max = 32 << 20;
constexpr std::size_t column_hash_bytes = 4;
constexpr std::size_t label_characters_max = 200;
constexpr std::uint64_t undecided_listed_max = 10;

class row_comparison {
  public:
    row_comparison(table_pair& pair, catch_up& sink)
        : pair_(pair), table_(pair.source()), sink_(sink) {
        whole_.columns.resize(pair.names().size());
        std::iota(whole_.columns.begin(), whole_.columns.end(), 0);
        identity_.columns = pair.key().empty() ? whole_.columns : pair.key();
    }

    result<> run() {
        auto done = compare_ranges();
        for (std::size_t next = 0; done && next < ranges_.size() && !is_cut_;)
            done = compare_listed(next);
        if (!done) {
            done.error().needs_restart &= differences_ + undecided_ == 0;
            if (!done.error().needs_restart) pair_.report_columns();
            return done;
        }
        pair_.report_columns();
        if (is_cut_) table_.report("note", "more rows differ; raise --limit to list them");
        if (undecided_ > 0)
            table_.report("incomplete", "the undecided rows changed too often to be compared");
        if (has_skipped_extra_)
            table_.report("incomplete", "extra rows are not reported: deletes are skipped");
        if (has_skipped_missing_)
            table_.report("incomplete", "missing rows are not reported: the snapshot has a filter");
        auto summary = table_.finding("summary");
        summary.set("rows", rows_);
        summary.set("differences", differences_);
        summary.set("undecided", undecided_);
        table_.host.report(summary.dump());
        return {};
    }

  private:
    struct range {
        std::uint64_t surplus = 0;  // the source's hashes minus the copy's
        std::uint64_t rows = 0;     // of both
    };
    struct entry {
        connect::cdc::suspect history;
        json label = {};  // the key as an object, or the beginning of a row without a key
        observation now = {};
    };

    std::uint64_t id_of(const scanned_row& row) const {
        return identity_.hash_of(row.cells).leading();
    }
    std::uint64_t hash_of(const scanned_row& row) const {
        return whole_.hash_of(row.cells).leading();
    }
    static std::size_t range_of(std::uint64_t id) { return id >> (64 - range_bits); }

    // Calls `visit(row, is_source)`. The copy comes first, as `suspect` needs it.
    result<> scan(const auto& visit) {
        auto done = pair_.scan_copy([&](const scanned_row& row) { visit(row, false); });
        return done ? pair_.scan_source([&](const scanned_row& row) { visit(row, true); }) : done;
    }

    result<> sum_ranges() {
        ranges_.assign(std::size_t{1} << range_bits, {});
        rows_ = 0;
        return scan([&](const scanned_row& row, bool is_source) {
            auto& sums = ranges_[range_of(id_of(row))];
            sums.surplus += is_source ? hash_of(row) : -hash_of(row);
            ++sums.rows;
            rows_ += is_source ? 1 : 0;
        });
    }

    result<> compare_ranges() {
        if (auto done = sum_ranges(); !done) return done;
        const auto differing =
            std::ranges::count_if(ranges_, [](const range& each) { return each.surplus != 0; });
        // After a backlog, another scan costs less than checking each row again.
        if (differing <= std::ssize(ranges_) / 4) return {};
        auto waited = sink_.wait(table_);
        return waited ? sum_ranges() : waited;
    }

    // Compares the rows of some ranges from `next`, and advances it.
    result<> compare_listed(std::size_t& next) {
        const auto first = next;
        std::uint64_t count = 0;
        for (; next < ranges_.size() && count < listed_rows_max; ++next)
            count += ranges_[next].surplus != 0 ? ranges_[next].rows : 0;
        if (count == 0) return {};
        std::vector<std::pair<std::uint64_t, std::uint64_t>> listed;  // an id and a surplus
        listed.reserve(count + count / 8);
        auto done = scan([&](const scanned_row& row, bool is_source) {
            const auto id = id_of(row);
            const auto at = range_of(id);
            if (at >= first && at < next && ranges_[at].surplus != 0)
                listed.emplace_back(id, is_source ? hash_of(row) : -hash_of(row));
        });
        std::ranges::sort(listed);
        // Two observations of both sides, and a label.
        const auto bytes = 2 * sizeof(entry) + 4 * column_hash_bytes * pair_.names().size();
        for (auto each = listed.begin(); done && each != listed.end() && !is_cut_;) {
            const auto id = each->first;
            std::uint64_t surplus = 0;
            for (; each != listed.end() && each->first == id; ++each)
                surplus += each->second;
            if (surplus != 0) suspects_.emplace(id, connect::cdc::suspect(!pair_.key().empty()));
            if (suspects_.size() * bytes >= suspect_bytes_max) done = settle_suspects();
        }
        return done ? settle_suspects() : done;
    }

    result<> settle_suspects() {
        while (!suspects_.empty()) {
            auto done = scan([&](const scanned_row& row, bool is_source) {
                const auto found = suspects_.find(id_of(row));
                if (found != suspects_.end()) observe(row, is_source, found->second);
            });
            if (!done) return done;
            for (auto each = suspects_.begin(); each != suspects_.end();)
                each = judge(each->second) ? suspects_.erase(each) : std::next(each);
            if (is_cut_) suspects_.clear();
            if (suspects_.empty()) break;
            if (auto waited = sink_.wait(table_); !waited) return waited;
        }
        return {};
    }

    void observe(const scanned_row& row, bool is_source, entry& into) const {
        auto& state = is_source ? into.now.source : into.now.copy;
        state.hash += hash_of(row);
        state.version += row.version;
        if (++state.count > 1) return;
        if (is_source || into.label.is_null()) into.label = label_of(row);
        row_identity single{.columns = {0}};
        for (const auto column : whole_.columns) {
            single.columns[0] = column;
            append_number(single.hash_of(row.cells).words[0], state.column_hashes);
        }
    }

    json label_of(const scanned_row& row) const {
        if (pair_.key().empty()) {
            const auto values = base::join(whole_.columns, ",", [&](std::size_t column) {
                return std::string(pair_.text_of(row, column).string());
            });
            return shortened({}, "(" + values + ")", label_characters_max);
        }
        auto key = json::object();
        for (const auto column : pair_.key())
            key.set(pair_.names()[column], pair_.text_of(row, column));
        return key;
    }

    // Returns whether the row is settled.
    bool judge(entry& row) {
        auto now = std::exchange(row.now, {});
        // Merges and rewrites move a row. That does not matter if the source has not written it.
        const auto& last = row.history.last();
        if (now.source.version != 0 && now.source == last.source && !pair_.key().empty())
            now.copy.version = last.copy.version;
        const auto verdict = row.history.observe(std::move(now));
        if (verdict == row_verdict::equal) return true;
        if (verdict == row_verdict::differs || sink_.is_stopped()) {
            report_difference(row);
            return true;
        }
        if (verdict == row_verdict::open) return false;
        if (++undecided_ <= undecided_listed_max)
            table_.host.report(finding_of_row(row, "undecided").dump());
        return true;
    }

    json finding_of_row(const entry& row, std::string_view kind) const {
        auto out = table_.finding(kind);
        out.set(pair_.key().empty() ? "row" : "key", row.label);
        return out;
    }

    void report_difference(const entry& row) {
        const auto& [source, copy] = row.history.last();
        const auto surplus = copy.count - source.count;
        if (surplus != 0 &&
            table_.description[surplus > 0 ? "may_keep_rows" : "may_lack_rows"].is_true()) {
            (surplus > 0 ? has_skipped_extra_ : has_skipped_missing_) = true;
            return;
        }
        is_cut_ = table_.host.rows_max() != 0 && differences_ == table_.host.rows_max();
        if (is_cut_) return;
        ++differences_;
        if (surplus != 0) {
            auto out = finding_of_row(row, surplus > 0 ? "extra" : "missing");
            if (std::abs(surplus) > 1) out.set("count", std::abs(surplus));
            return table_.host.report(out.dump());
        }
        auto columns = json::array();
        for (const auto column : whole_.columns) {
            const auto hash_in = [column](const row_state& side) {
                return side.column_hashes.substr(column * column_hash_bytes, column_hash_bytes);
            };
            if (hash_in(source) != hash_in(copy)) columns.push_back(pair_.names()[column]);
        }
        auto out = finding_of_row(row, "different");
        out.set("columns", std::move(columns));
        table_.host.report(out.dump());
    }

    table_pair& pair_;
    const source_table& table_;
    catch_up& sink_;
    row_identity whole_;
    row_identity identity_;
    std::vector<range> ranges_;
    std::map<std::uint64_t, entry> suspects_;  // by id
    std::uint64_t rows_ = 0;
    std::uint64_t differences_ = 0;
    std::uint64_t undecided_ = 0;
    bool is_cut_ = false;
    bool has_skipped_extra_ = false;
    bool has_skipped_missing_ = false;
};

}  // namespace

result<> compare_rows(table_pair& pair, catch_up& sink) {
    return row_comparison(pair, sink).run();
}

}  // namespace weir::connectors::iceberg::verify
