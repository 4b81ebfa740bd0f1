#include "connect/herder/edit_watch.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/bounded_file.hpp"
#include "base/log.hpp"
#include "connect/pipeline/reader_masks.hpp"
#include "connect/stores/private_file.hpp"

namespace weir::connect::herder {
namespace {

constexpr milliseconds output_review_interval{1000};
constexpr milliseconds arrival_time_max{60'000};
constexpr std::uintmax_t history_bytes_max = 64U << 20;
constexpr const char* outputs_file = "outputs.json";
constexpr const char* masks_file = "masks.json";

}  // namespace

pipeline::component_list components_in(const std::vector<local_ptr>& owners) {
    pipeline::component_list out;
    for (const auto& each : owners)
        out.push_back(each->component.get());
    return out;
}

edit_watch::edit_watch(const std::filesystem::path& directory)
    : directory_(directory),
      complete_at_(deadline_after(arrival_time_max)),
      outputs_(base::read_bounded(directory / outputs_file, history_bytes_max).value_or("")),
      masks_(base::read_bounded(directory / masks_file, history_bytes_max).value_or("")) {}

void edit_watch::save(const char* name, const std::optional<std::string>& text) const {
    const auto failure = text ? stores::replace_private_file(directory_ / name, *text) : "";
    if (!failure.empty()) base::log_warn("{}", failure);
}

std::string edit_watch::check_masks(const pipeline::component_list& all,
                                    const pipeline::component& now, std::string_view shared) {
    const std::lock_guard lock(masks_mutex_);
    apply_removals();
    return masks_.check(all, now, shared);
}

std::string edit_watch::admit_masks(const load_function& load, const pipeline::component& now,
                                    std::string_view shared) {
    const std::lock_guard lock(masks_mutex_);
    const auto owners = load();
    apply_removals();
    auto why = masks_.admit(components_in(owners), now, shared);
    save(masks_file, masks_.take_changed_text());
    return why;
}

void edit_watch::note_change() {
    const std::lock_guard lock(mutex_);
    has_changed_ = true;
}

void edit_watch::note_removal(local_ptr former) {
    const std::lock_guard lock(mutex_);
    removed_.push_back(std::move(former));
}

// The caller holds masks_mutex_.
void edit_watch::apply_removals() {
    const std::lock_guard lock(mutex_);
    for (const auto& each : std::exchange(removed_, {}))
        masks_.note_removal(*each->component);
}

deadline edit_watch::due_at() const {
    const std::lock_guard lock(mutex_);
    if (has_changed_) return reviewed_at_ + output_review_interval;
    return reviewed_at_ < complete_at_ ? complete_at_ : deadline::max();
}

void edit_watch::review(const load_function& load, bool has_failures) {
    const auto now = deadline::clock::now();
    std::unique_lock lock(mutex_);
    has_changed_ = false;
    reviewed_at_ = now;
    lock.unlock();
    std::unique_lock masks_lock(masks_mutex_);
    const auto owners = load();
    apply_removals();
    const auto all = components_in(owners);
    masks_.review(all, now >= complete_at_ && !has_failures);
    save(masks_file, masks_.take_changed_text());
    auto found = outputs_.review(all, now >= complete_at_);
    for (const auto& each : pipeline::find_exposed_columns(all)) {
        // A refused writer shows the same text itself.
        if (each.is_certain && masks_.check(all, *each.writer).empty())
            found.push_back(fmt::format("{}.{}: {}", table_of(each.writer->kind), each.writer->name,
                                        each.text));
    }
    masks_lock.unlock();
    save(outputs_file, outputs_.take_changed_text());
    lock.lock();
    for (const auto& each : found) {
        if (std::ranges::count(problems_, each) == 0) base::log_warn("{}", each);
    }
    problems_ = std::move(found);
}

std::vector<std::string> edit_watch::problems() const {
    const std::lock_guard lock(mutex_);
    return problems_;
}

}  // namespace weir::connect::herder
