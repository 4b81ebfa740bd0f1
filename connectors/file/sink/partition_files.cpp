#include "connectors/file/sink/partition_files.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "connect/sdk/format_version.hpp"

namespace weir::connectors::file::sink {
namespace {

constexpr std::size_t piece_bytes = std::size_t{1} << 20;
// An index is written anew, without what is of no use any more, when it has grown to this.
constexpr std::uint64_t index_bytes_usual = std::uint64_t{1} << 20;
// A larger one is not ours.
constexpr std::size_t index_bytes_limit = std::size_t{256} << 20;

bool is_numbered(const finished_file& file) {
    return file.number != 0;
}

}  // namespace

partition_files::partition_files(disk& on, const sink_options& options, std::string topic,
                                 std::int32_t partition)
    : partition_store(options, options.path.directory(), std::move(topic), partition),
      disk_(on),
      lock_(on, index_stem_) {}

std::string partition_files::progress_of(std::string_view bucket, std::int64_t first) const {
    return directory_ + in_progress_name(connect::files::name_of(bucket, first), writer_);
}

std::string partition_files::next_index_of(const std::string& writer) const {
    return index_stem_ + ".index.next" + (writer.empty() ? "" : "." + writer);
}

result<> partition_files::check_format() {
    constexpr std::size_t first_line_bytes = 64;
    const auto path = index_stem_ + ".index";
    const auto begin = disk_.read(path, 0, first_line_bytes);
    if (!begin) return std::unexpected(begin.error());
    const auto found = parse_index(begin->substr(0, begin->find('\n') + 1)).version;
    if (found <= index_version) return {};
    return std::unexpected(failure{sdk::unknown_format(path, found, index_version)});
}

result<> partition_files::read_index(partition_index& into) {
    std::string text;
    while (true) {
        const auto piece = disk_.read(index_stem_ + ".index", text.size(), piece_bytes);
        if (!piece) return std::unexpected(piece.error());
        if (piece->empty()) break;
        text += *piece;
        if (text.size() > index_bytes_limit)
            return std::unexpected(
                failure{index_stem_ + ".index is too large to be a valid index"});
    }
    into = parse_index(text);
    return {};
}

result<> partition_files::write_index() {
    auto all = index();
    all.begun = begun_;
    all.writer = writer_;
    const auto lines = to_lines(all);
    const auto next = next_index_of(lock_.writer());
    auto to = disk_.open(next, {.empty = true});
    if (!to) return std::unexpected(to.error());
    if (const auto done = (*to)->append(lines); !done) return done;
    if (const auto done = (*to)->sync(); !done) return done;
    if (const auto held = lock_.check(); !held) return held;
    if (const auto done = disk_.rename(next, index_stem_ + ".index"); !done) return done;
    index_ = std::move(*to);
    has_numbers_ = std::ranges::any_of(finished_, is_numbered);
    index_bytes_max_ = std::max<std::uint64_t>(index_bytes_usual, 2 * lines.size());
    return {};
}

result<> partition_files::add_line(const std::string& line, bool sync) {
    if (const auto done = index_->append(line); !done) return done;
    return sync && options_.sync ? index_->sync() : result<>{};
}

// A finished file never replaces another one, whoever wrote that.
void partition_files::choose_name(finished_file& file) {
    const auto wanted = file.number;
    while (disk_.exists(place_of(file)))
        ++file.number;
    if (file.number != wanted) note_taken_name(file);
}

// Files that another topic of this name had begun: nobody will write their records again. They stay
// hidden under a name that no task touches.
void partition_files::keep_begun() {
    for (const auto& each : begun_) {
        const auto from = progress_of(each.bucket, each.first);
        auto to = from.substr(0, from.rfind('.')) + ".left";
        for (int number = 1; disk_.exists(to); ++number)
            to = from.substr(0, from.rfind('.')) + ".left" + std::to_string(number);
        if (disk_.exists(from)) (void)disk_.rename(from, to);
    }
    begun_.clear();
}

// A file that the index has as finished is whole; only its name may not be there, or not be
// durable: the task before may have ended between the two.
result<> partition_files::complete_renames() {
    std::set<std::string> synced;
    for (auto& each : finished_) {
        const auto from = progress_of(each.bucket, each.first);
        if (disk_.is_same(from, place_of(each))) {
            if (const auto done = disk_.remove(from); !done) return done;
        }
        if (disk_.exists(from)) {
            choose_name(each);
            if (each.number != 0) {
                if (const auto done = write_index(); !done) return done;
            }
        }
        const auto to = place_of(each);
        if (disk_.exists(from)) {
            if (const auto done = disk_.publish(from, to); !done) return done;
        } else if (disk_.exists(to) && synced.insert(to.substr(0, to.rfind('/'))).second) {
            if (const auto done = disk_.sync_name(to); !done) return done;
        }
    }
    return {};
}

result<> partition_files::take_lock(lock_watch& watch) {
    auto done = lock_.take(watch);
    if (lock_.writer().empty()) return done;
    // A frozen task may be about to rename one of these over the index.
    if (done) done = disk_.remove(next_index_of({}));
    if (done) done = disk_.remove(next_index_of(lock_.predecessor()));
    return done;
}

result<std::string> partition_files::open(origin from, lock_watch& watch) {
    if (const auto taken = take_lock(watch); !taken) return std::unexpected(taken.error());
    partition_index found;
    if (const auto done = read_index(found); !done) return std::unexpected(done.error());
    if (const auto held = lock_.check(); !held) return std::unexpected(held.error());
    if (const auto same = check_topic(found); !same) return std::unexpected(same.error());
    std::string warning;
    writer_ = std::move(found.writer);
    begun_ = std::move(found.begun);
    const bool other = adopt(found, from);
    if (other) keep_begun();
    discard();
    if (const auto done = complete_renames(); !done) return std::unexpected(done.error());
    // Another sink, or this one under its former name, may begin files of the same names.
    const bool is_shared = disk_.has_several_entries(directory_ + ".weir");
    writer_ = is_shared ? lock_.token() : lock_.writer();
    const bool set_back = from.start >= 0 && from.start < found.floor;
    if (other || set_back) {
        warning = other ? recreated
                        : "reading begins before offset " + std::to_string(found.floor) +
                              ", which was already committed; records will be written again";
        finished_.clear();
        floor_ = from.start;
    }
    // After a power failure the last line may be torn; its file was begun, or is not renamed.
    if (found.damaged_lines > 1 && warning.empty())
        warning = index_stem_ + ".index has damaged lines, which were ignored";
    if (const auto done = resume_at(from.start); !done) return std::unexpected(done.error());
    if (const auto done = write_index(); !done) return std::unexpected(done.error());
    return warning;
}

result<> partition_files::release(std::int64_t committed) {
    if (committed > floor_ && index_ != nullptr) (void)add_line(floor_line(committed), false);
    discard();
    return {};
}

result<> partition_files::use_unique_names() {
    writer_ = lock_.token();
    // After a failure, it is unknown which names the index has.
    if (const auto done = write_index(); !done) return restart_for(done.error().reason);
    return {};
}

result<std::unique_ptr<writable>> partition_files::begin(const begun_file& file) {
    if (index_->size_bytes() > index_bytes_max_) {
        prune(may_commit_before_);
        if (const auto done = write_index(); !done) return std::unexpected(done.error());
    }
    // The line comes first, so that whoever clears away knows of the file.
    if (std::ranges::find(begun_, file) == begun_.end()) {
        if (const auto done = add_line(begun_line(file), false); !done)
            return std::unexpected(done.error());
        begun_.push_back(file);
    }
    const auto path = progress_of(file.bucket, file.first);
    auto opened = disk_.open(path, {.empty = true});
    if (opened) disk_.set_owner(path, owner_mark());
    return opened;
}

// A file without a mark may be of an earlier release.
result<> partition_files::remove(const finished_file& file) {
    const auto owner = disk_.owner_of(place_of(file));
    return owner.empty() || owner == owner_mark() ? disk_.remove(place_of(file)) : result<>();
}

result<> partition_files::finish(const finished_file& given) {
    auto file = given;
    const auto from = progress_of(given.bucket, given.first);
    const auto missing = [&] { return restart_for(from + " was removed or cannot be reached"); };
    // Of the call before, if that failed half-way; other files may have been finished since.
    const auto recent = std::min(finished_.size(), options_.open_max + 1);
    const auto known =
        std::find_if(finished_.rbegin(), finished_.rbegin() + static_cast<std::ptrdiff_t>(recent),
                     [&](const finished_file& each) {
                         return each.first == given.first && each.bucket == given.bucket;
                     });
    if (known != finished_.rbegin() + static_cast<std::ptrdiff_t>(recent)) {
        file = *known;
    } else {
        if (!disk_.exists(from)) return missing();
        // With the line the file counts as whole, so it has to be found, under this name or its
        // own, even after a power failure.
        if (const auto done = options_.sync ? disk_.sync_name(from) : result<>{}; !done)
            return done;
        choose_name(file);
        finished_.push_back(file);
        // Once the line may be in the index, discard() must keep the file.
        std::erase(begun_, begun_file{file.first, file.bucket});
        // Numbers are of the second version: then all of the index is written anew.
        const bool fits = !is_numbered(file) || has_numbers_;
        const auto done = fits ? add_line(finished_line(file), true) : write_index();
        if (!done) {
            finished_.pop_back();
            if (done.error().heals && fits) begun_.push_back({file.first, file.bucket});
            return done;
        }
        if (options_.keep > 0) kept_.push_back(file);
    }
    // A task that takes over after this check finds the line, and does not write the records again.
    if (const auto held = lock_.check(); !held) return held;
    // The call before may have come as far as that.
    const bool is_hidden = disk_.exists(from);
    if (!is_hidden && !disk_.exists(place_of(file))) return missing();
    const auto done =
        is_hidden ? disk_.publish(from, place_of(file)) : disk_.sync_name(place_of(file));
    if (!done) return done;
    (void)remove_oldest();  // what stays is tried again after the next file
    return {};
}

void partition_files::abandon(const begun_file& file) {
    (void)disk_.remove(progress_of(file.bucket, file.first));
    std::erase(begun_, file);
}

void partition_files::discard() {
    for (const auto& each : begun_)
        (void)disk_.remove(progress_of(each.bucket, each.first));
    begun_.clear();
}

}  // namespace weir::connectors::file::sink
