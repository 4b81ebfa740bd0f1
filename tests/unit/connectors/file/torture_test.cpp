// Goal: whatever is done to log files while the source dies again and again, no line that is still
// on the disk is lost, none is repeated, none is changed, and the order within a log is kept.
// Method: seeded histories, on this machine's disk or on a simulated one (files.hpp). A writer
// appends, rotates (by renaming and by copytruncate, by numbers and by dates), compresses, deletes,
// truncates and swaps links; between any two of its steps the source is polled, committed or
// killed. A model has every line and knows which ones were deleted before they were durable: only
// those may be missing. The counts are printed. Nothing else is tolerated, but for headers of which
// nobody can know whether they are new: those that a file begins with when nothing but the same
// header was given of the one before it, which is gone; and for the order of a log's first two
// rotated files in the one case that lineage_test.cpp shows to be undecidable.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <ranges>
#include <set>
#include <span>
#include <unordered_map>

#include "base/prng.hpp"
#include "tests/unit/connectors/file/source_rig.hpp"

namespace weir::test {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

// Between two steps passes up to one of these.
constexpr std::array<std::chrono::nanoseconds, 4> paces = {10us, 1ms, 20ms, 1s};

struct verdict {
    std::size_t written = 0;
    std::size_t gone = 0;  // deleted before they were durable, and not delivered
    std::size_t lost = 0;
    std::size_t alike = 0;  // lines of a header that may be the one of before
    std::size_t repeated = 0;
    std::size_t mangled = 0;
    std::size_t disordered = 0;
    std::size_t undecidable = 0;  // lines out of an order that the disk does not show
    std::size_t kills = 0;
    std::size_t rotations = 0;

    void add(const verdict& other) {
        written += other.written;
        gone += other.gone;
        lost += other.lost;
        alike += other.alike;
        repeated += other.repeated;
        mangled += other.mangled;
        disordered += other.disordered;
        undecidable += other.undecidable;
        kills += other.kills;
        rotations += other.rotations;
    }
};

// One log: its generations on the disk, oldest last, and the lines in each.
struct log_model {
    std::string name;
    bool dated = false;
    bool rising = false;  // the highest number is the youngest; the lowest one is deleted
    bool within = false;  // log-1.log, not log.log.1
    bool copies = false;  // rotated by copytruncate
    std::string header;   // first lines of each generation
    struct generation {
        fs::path path;
        std::vector<std::string> lines;
        bool compressed = false;
        std::uint64_t number = 0;  // in its name
    };
    generation current;
    std::vector<generation> rotated;  // youngest first
};

class history {
  public:
    history(std::uint64_t seed, bool with_files)
        : random_(seed), rig_("torture"), with_files_(with_files), one_header_(seed % 2 == 0) {
        restart_machine(seed);
        pace_ = paces[random_.below(paces.size())];
        rig_.set("rotate_wait", 10'000);
        rig_.set("open_files_max", static_cast<std::int64_t>(4 + random_.below(20)));
        const auto logs = 1 + random_.below(3);
        for (std::uint64_t each = 0; each < logs; ++each)
            make_log(each);
        // A source without wildcards examines only some of the names in the directory.
        std::vector<std::string> paths(logs_.size());
        std::ranges::transform(logs_, paths.begin(),
                               [](const auto& log) { return log.current.path; });
        const bool has_clear_names = std::ranges::none_of(logs_, &log_model::within);
        if (seed % 3 == 0 && has_clear_names) rig_.set("paths", paths);
    }

    verdict run(int steps) {
        // From the first commit on nothing is missed; what was rotated before is not of interest.
        start();
        drain(0ms);
        for (int step = 0; step < steps; ++step) {
            auto& log = logs_[random_.below(logs_.size())];
            act(log);
            source_acts();
            let_pass(pace_ * random_.below(1000) / 1000);
        }
        // A last look with all that is there, when nothing is being made any more; then once more:
        // nothing may come again.
        rig_.set("rotate_wait", 1);
        show_files();
        start();
        drain(15ms);
        show_files();
        start();
        drain(1ms);
        return judge();
    }
    const std::vector<std::string>& story() const { return story_; }
    const source_rig& rig() const { return rig_; }

  private:
    void make_log(std::uint64_t number) {
        log_model made;
        made.name = "log" + std::to_string(number);
        made.dated = random_.below(3) == 0;
        made.copies = random_.below(3) == 0;
        // Only times tell that a number counts up.
        made.rising = random_.below(3) == 0 && has_own_time();
        // Copies to a name that may be another log may be read as one.
        made.within = random_.below(3) == 0 && !made.copies;
        const auto headers = random_.below(3);
        const std::string begin = one_header_ ? "# all" : "# " + made.name;
        if (headers == 1) made.header = begin + "\n";
        for (int each = 0; headers == 2 && each < 60; ++each)
            made.header += begin + ", line " + std::to_string(each) + " of a long head\n";
        made.current.path = rig_.path(made.name + ".log");
        logs_.push_back(made);
        write_header(logs_.back());
    }
    void write_header(log_model& log) {
        write(log, log.header);
        for (std::size_t at = 0; at < log.header.size();) {
            const auto end = log.header.find('\n', at);
            log.current.lines.push_back(log.header.substr(at, end - at));
            ++headers_[log.current.lines.back()];
            at = end + 1;
        }
    }
    void tell(const std::string& what) {
        for (; told_ < rig_.log().size(); ++told_)
            story_.push_back("    " + rig_.log()[told_]);
        story_.push_back(what);
    }
    // Of a long header the first line is enough.
    static bool is_told(const std::string& header) {
        return header.find(", line ") == header.npos || header.find(", line 0 ") != header.npos;
    }
    // What is on the disk and what a poll gave, for who reads the story.
    void show_files() {
        if (!with_files_) return;
        std::vector<std::string> lines;
        for (const auto& each : list_files(rig_.path("")))
            lines.push_back("      " + each.name + ": inode " + std::to_string(each.inode) + ", " +
                            std::to_string(each.size) + " bytes, written " +
                            std::to_string(each.modified_ns / 1000 % 1'000'000'000) + ", born " +
                            std::to_string(each.born_ns / 1000 % 1'000'000'000));
        for (const auto& [line, times] : headers_) {
            if (!is_told(line)) continue;
            const auto given = std::ranges::count(rig_.records(), line, &taken::text);
            lines.push_back("      header " + line.substr(0, 20) + " given " +
                            std::to_string(given) + " of " + std::to_string(times));
        }
        for (const auto& [partition, offset] : rig_.positions())
            lines.push_back("      position " + offset);
        std::ranges::sort(lines);
        for (const auto& line : lines)
            tell(line);
    }
    void drain(std::chrono::milliseconds quiet) {
        const auto before = rig_.records().size();
        excuse_unknown_order();
        rig_.drain(quiet);
        show_given(std::span(rig_.records()).subspan(before));
    }
    void show_given(std::span<const taken> given) {
        if (!with_files_) return;
        for (const auto& each : given) {
            const auto known = place_.find(each.text);
            if (known == place_.end()) {
                if (is_told(each.text)) tell("      gave " + each.text.substr(0, 12));
            } else {
                tell("      gave " + known->second.first + " " +
                     std::to_string(known->second.second));
            }
        }
    }
    void write(log_model& log, const std::string& bytes) { append(log.current.path, bytes); }

    std::string make_line(const log_model& log) {
        std::string out = log.name + " " + std::to_string(++count_) + " ";
        auto size = random_.below(random_.below(20) == 0 ? 3000 : 60);
        while (size-- > 0)
            out += static_cast<char>(random_.below(8) == 0 ? random_.below(256)
                                                           : 'a' + random_.below(26));
        std::erase(out, '\n');
        if (out.back() == '\r') out.back() = 'r';
        place_[out] = {log.name, count_};
        return out;
    }
    void append_lines(log_model& log) {
        const auto count = 1 + random_.below(random_.below(10) == 0 ? 300 : 6);
        std::string bytes;
        for (std::uint64_t each = 0; each < count; ++each) {
            log.current.lines.push_back(make_line(log));
            bytes += log.current.lines.back() + (random_.below(6) == 0 ? "\r\n" : "\n");
        }
        tell("append " + std::to_string(count) + " to " + log.name);
        if (bytes.size() > 1 && random_.below(4) == 0) {
            // In two writes, wherever that is.
            const auto cut = 1 + random_.below(bytes.size() - 1);
            write(log, bytes.substr(0, cut));
            source_acts();
            write(log, bytes.substr(cut));
        } else {
            write(log, bytes);
        }
    }

    // Lines that are not durable and nowhere else may be missing.
    void excuse(const log_model::generation& gone) {
        for (; counted_ < rig_.records().size(); ++counted_)
            ++durable_[rig_.records()[counted_].text];
        bool told_apart = false;
        for (const auto& line : gone.lines) {
            excused_.insert(line);
            if (!headers_.contains(line)) told_apart = told_apart || durable_.contains(line);
        }
        for (const auto& line : gone.lines) {
            if (!headers_.contains(line)) continue;
            // Which of the generations were given is not known, but how many.
            if (durable_[line] + excused_headers_[line] < headers_[line]) {
                ++excused_headers_[line];
            } else if (!told_apart) {
                ++alike_[line];
            }
        }
    }
    // The source is about to see two numbered files, and knows neither by inode nor by content. The
    // younger one was compressed in the tick of its last write, so its time may be that of a later
    // compression of the older generation. The older one may then be read second.
    void excuse_unknown_order() {
        for (const auto& log : logs_) {
            if (log.dated || log.rotated.size() != 2 || !log.rotated[0].compressed) continue;
            const auto younger = listed(log.rotated[0].path);
            const auto older = listed(log.rotated[1].path);
            if (younger.modified_ns != younger.born_ns || younger.modified_ns == older.modified_ns)
                continue;
            if (log.rotated[1].compressed && older.modified_ns == older.born_ns) continue;
            if (is_known(log.rotated[0]) || is_known(log.rotated[1])) continue;
            std::uint64_t last = 0;
            for (const auto& line : log.rotated[0].lines)
                last = place_.contains(line) ? place_[line].second : last;
            for (const auto& line : log.rotated[1].lines)
                may_follow_[line] = last;
        }
    }
    listed_file listed(const fs::path& path) const {
        const auto all = list_files(rig_.path(""));
        const auto found = std::ranges::find(all, path.filename().string(), &listed_file::name);
        return found == all.end() ? listed_file{} : *found;
    }
    bool is_known(const log_model::generation& file) const {
        const auto facts = listed(file.path);
        const auto has_identity = [&](const auto& stored) {
            const auto at = connectors::file::decode_position(stored.first, stored.second);
            return at && at->file.inode == facts.inode && at->file.born_ns == facts.born_ns;
        };
        const auto first = std::ranges::find_if(
            file.lines, [&](const auto& line) { return place_.contains(line); });
        return std::ranges::any_of(rig_.positions(), has_identity) ||
               (first != file.lines.end() &&
                std::ranges::count(rig_.records(), *first, &taken::text) > 0);
    }
    // With a number, or a day.
    fs::path rotated_path(const log_model& log, std::uint64_t number) const {
        const auto text = std::to_string(number);
        if (log.within) return rig_.path(log.name + "-" + text + ".log");
        return rig_.path(log.name + ".log" + (log.dated ? "-" : ".") + text);
    }
    void delete_oldest(log_model& log) {
        if (log.rotated.empty()) return;
        auto& oldest = log.rotated.back();
        tell("delete " + oldest.path.filename().string());
        excuse(oldest);
        remove_file(oldest.path);
        log.rotated.pop_back();
    }
    void renumber(log_model& log, log_model::generation& each, std::uint64_t number) {
        auto to = rotated_path(log, number);
        if (each.compressed) to += each.path.extension();
        rename_file(each.path, to);
        each.path = to;
        each.number = number;
        if (random_.below(8) == 0) source_acts();
    }
    // Names of rotated files by number are shifted.
    void shift(log_model& log) {
        const bool full = log.rotated.size() >= 5;
        if (full) delete_oldest(log);
        if (log.dated) return;
        for (auto& each : std::views::reverse(log.rotated)) {
            if (!log.rising) renumber(log, each, each.number + 1);
            if (log.rising && full) renumber(log, each, each.number - 1);
        }
    }
    void rotate(log_model& log) {
        ++out_.rotations;
        if (log.rising) let_pass(20ms);
        shift(log);
        const auto number = log.dated ? static_cast<std::uint64_t>(20260100 + ++day_)
                            : log.rising && !log.rotated.empty() ? log.rotated[0].number + 1
                                                                 : 1;
        const auto to = rotated_path(log, number);
        auto moved = log.current;
        moved.path = to;
        moved.number = number;
        if (log.copies) {
            tell("copytruncate " + log.name);
            if (random_.below(2) == 0) {
                const auto content = read_file(log.current.path);
                write_file(to, content.substr(0, content.size() / 2));
                source_acts();
                append(to, content.substr(content.size() / 2));
                source_acts();
                truncate_file(log.current.path);
            } else {
                copytruncate(log.current.path, to);
            }
        } else {
            tell("rename " + log.name);
            rename_file(log.current.path, to);
        }
        if (random_.below(3) == 0) source_acts();
        log.rotated.insert(log.rotated.begin(), moved);
        log.current.lines.clear();
        write_header(log);
    }
    void compress(log_model& log) {
        if (log.rotated.empty()) return;
        auto& one = log.rotated[random_.below(log.rotated.size())];
        if (one.compressed) return;
        const bool by_gzip = random_.below(2) == 0;
        tell("compress " + one.path.filename().string());
        if (by_gzip && random_.below(2) == 0) {
            // In pieces, as it is seen when it takes long.
            const auto made = gzipped(read_file(one.path));
            const auto to = one.path.string() + ".gz";
            write_file(to, made.substr(0, made.size() / 2));
            source_acts();
            append(to, made.substr(made.size() / 2));
            source_acts();
            keep_time(one.path, to);
            remove_file(one.path);
        } else if (by_gzip) {
            gzip(one.path);
        } else {
            zstd(one.path);
        }
        one.path += by_gzip ? ".gz" : ".zst";
        one.compressed = true;
    }
    void recreate(log_model& log) {
        tell("delete and make " + log.name);
        excuse(log.current);
        remove_file(log.current.path);
        if (random_.below(2) == 0) source_acts();
        log.current.lines.clear();
        write_header(log);
    }
    void truncate(log_model& log) {
        tell("truncate " + log.name);
        excuse(log.current);
        truncate_file(log.current.path);
        log.current.lines.clear();
        write_header(log);
    }

    void act(log_model& log) {
        const auto chosen = random_.below(100);
        if (chosen < 50) {
            append_lines(log);
        } else if (chosen < 75) {
            rotate(log);
        } else if (chosen < 90) {
            compress(log);
        } else if (chosen < 94) {
            delete_oldest(log);
        } else if (chosen < 97) {
            recreate(log);
        } else {
            truncate(log);
        }
    }

    void start() {
        if (!rig_.start()) std::abort();
        up_ = true;
    }
    void source_acts() {
        const auto chosen = random_.below(12);
        if (!up_) {
            if (chosen < 4) {
                tell("  start");
                start();
            }
            return;
        }
        if (chosen < 6) {
            show_files();
            excuse_unknown_order();
            tell("  poll");
            show_given(rig_.poll(std::chrono::milliseconds(0)));
        }
        if (chosen == 6) {
            show_files();
            tell("  poll all");
            drain(0ms);
        }
        if (chosen < 8) {
            tell("  commit");
            rig_.commit();
        }
        if (chosen >= 10) {
            tell("  kill");
            ++out_.kills;
            rig_.crash();
            up_ = false;
        }
    }

    verdict judge() {
        std::unordered_map<std::string, std::size_t> got;
        std::unordered_map<std::string, std::uint64_t> last;
        std::unordered_map<std::string, std::uint64_t> last_late;
        for (const auto& each : rig_.records()) {
            const auto times = ++got[each.text];
            const auto known = place_.find(each.text);
            if (known == place_.end()) {
                if (!headers_.contains(each.text)) note(out_.mangled, "mangled: ", each.text);
                continue;
            }
            if (times > 1) note(out_.repeated, "repeated: ", each.text);
            auto& before = last[known->second.first];
            if (known->second.second < before) {
                auto& late = last_late[known->second.first];
                const auto limit = may_follow_.find(each.text);
                if (limit != may_follow_.end() && before <= limit->second &&
                    late < known->second.second) {
                    late = known->second.second;
                    ++out_.undecidable;
                } else {
                    note(out_.disordered, "disordered: ", each.text);
                }
            }
            before = std::max(before, known->second.second);
        }
        out_.written = place_.size();
        for (const auto& [line, where] : place_) {
            if (got.contains(line)) continue;
            if (excused_.contains(line)) {
                ++out_.gone;
            } else {
                note(out_.lost, "lost: ", line);
            }
        }
        for (const auto& [line, times] : headers_) {
            out_.written += times;
            const auto seen = got[line];
            if (seen > times) note(out_.repeated, "repeated header: ", line);
            if (seen + excused_headers_[line] >= times) continue;
            const bool alike = seen + excused_headers_[line] + alike_[line] >= times;
            note(alike ? out_.alike : out_.lost, alike ? "alike: " : "lost header: ", line);
        }
        return out_;
    }
    void note(std::size_t& count, const std::string& what, const std::string& line) {
        ++count;
        tell(what + line.substr(0, 40));
    }

    base::prng random_;
    source_rig rig_;
    std::vector<log_model> logs_;
    std::vector<std::string> story_;
    std::unordered_map<std::string, std::pair<std::string, std::uint64_t>> place_;
    std::unordered_map<std::string, std::size_t> headers_;
    std::set<std::string> excused_;
    std::unordered_map<std::string, std::size_t> excused_headers_;  // generations that are gone
    // Of generations of which nothing but the header was given: the next one may be the same file.
    std::unordered_map<std::string, std::size_t> alike_;
    std::unordered_map<std::string, std::uint64_t> may_follow_;  // the lines up to this number
    std::unordered_map<std::string, std::size_t> durable_;
    std::size_t counted_ = 0;  // of the durable records
    std::uint64_t count_ = 0;
    int day_ = 0;
    std::chrono::nanoseconds pace_{0};
    std::size_t told_ = 0;
    bool with_files_;
    bool one_header_;  // all logs have the same one
    bool up_ = false;
    verdict out_;
};

std::uint64_t number_of(const char* name, std::uint64_t otherwise) {
    const char* given = std::getenv(name);
    return given != nullptr ? std::strtoull(given, nullptr, 10) : otherwise;
}

verdict check_history(std::uint64_t seed, bool with_story) {
    history one(seed, with_story);
    const auto found = one.run(80);
    if (found.lost + found.repeated + found.mangled + found.disordered == 0) return found;
    ADD_FAILURE() << "seed " << seed << ": " << found.lost << " lost, " << found.repeated
                  << " repeated, " << found.mangled << " mangled, " << found.disordered
                  << " disordered";
    if (with_story) {
        for (const auto& step : one.story())
            std::printf("%s\n", step.c_str());
    }
    return found;
}

TEST(file_source_torture, histories_that_once_failed) {
    if (!has_own_time()) GTEST_SKIP() << "a seed does not determine the times of a real disk";
    // Rotated names like app-1.log.
    for (const std::uint64_t seed : {159U, 249U, 642U, 1356U, 1374U, 1409U, 1485U, 2055U, 2087U,
                                     2276U, 2359U, 2373U, 2509U, 2521U, 2565U, 2859U})
        check_history(seed, false);
    // The direction of counters.
    for (const std::uint64_t seed : {572U, 754U, 2259U, 5203U, 6602U})
        check_history(seed, false);
}

// WEIR_SEED: the first history; alone: it only, with its story. WEIR_SEEDS: how many.
TEST(file_source_torture, no_history_loses_changes_repeats_or_disorders_a_line) {
    const auto first = number_of("WEIR_SEED", 1);
    const auto count = number_of("WEIR_SEEDS", first == 1 ? histories_by_default() : 1);
    verdict all;
    for (auto seed = first; seed < first + count; ++seed)
        all.add(check_history(seed, count == 1));
    std::printf(
        "%llu histories, %zu lines, %zu rotations, %zu kills: lost %zu, repeated %zu, mangled %zu, "
        "disordered %zu; %zu were deleted before they could be durable, "
        "%zu are headers that may be those of before, %zu were in an undecidable order\n",
        static_cast<unsigned long long>(count), all.written, all.rotations, all.kills, all.lost,
        all.repeated, all.mangled, all.disordered, all.gone, all.alike, all.undecidable);
}

}  // namespace
}  // namespace weir::test
