#include "cli/console/job_result.hpp"

#include <algorithm>
#include <utility>

#include "base/json/scanner.hpp"
#include "cli/client/job_mode.hpp"

namespace weir::cli::console {
namespace {

constexpr std::size_t job_items_max = 10'000;
// The last item may exceed these two.
constexpr std::size_t job_items_bytes_max = 8 << 20;
constexpr std::size_t job_page_bytes_max = 512 << 10;
constexpr std::size_t job_report_bytes_max = 2 << 20;
constexpr std::size_t job_messages_max = 50;
constexpr std::size_t job_message_bytes_max = 2000;

}  // namespace

void job_result::add_output(std::string_view bytes) {
    while (!bytes.empty() && !has_ended_) {
        if (style_ == job_style::items &&
            (items_ == job_items_max || complete_ >= job_items_bytes_max)) {
            status_.set("truncated", true);
            return end({});
        }
        const auto piece = bytes.substr(0, std::min(bytes.find('\n'), bytes.size()) + 1);
        bytes.remove_prefix(piece.size());
        if (output_.size() + piece.size() > job_output_bytes_max) return end(job_too_large);
        output_ += piece;
        if (is_download(style_) || !piece.ends_with('\n')) continue;
        if (!base::json::is_valid(std::string_view(output_).substr(complete_)))
            return end("the job printed a line that is not JSON");
        complete_ = output_.size();
        ++items_;
    }
}

void job_result::add_errors(std::string_view bytes) {
    if (has_ended_) return;
    for (const char each : bytes) {
        if (each == '\n') {
            add_error_line(error_line_);
            error_line_.clear();
        } else if (error_line_.size() < job_report_bytes_max) {
            error_line_ += each;
        }
    }
}

void job_result::add_error_line(std::string_view line) {
    if (line.starts_with(job_report_mark)) {
        line.remove_prefix(1);
        if (const auto report = base::json::value::parse(line)) {
            for (const auto& each : report->members())
                status_.set(each.name, each.content);
            return;
        }
    }
    // Removes "weir sql: ".
    if (line.starts_with("weir") && line.contains(": ")) line.remove_prefix(line.find(": ") + 2);
    const auto count = messages_.items().size();
    if (count == job_messages_max) line = "further messages are omitted";
    if (count <= job_messages_max && !line.empty())
        messages_.push_back(line.substr(0, job_message_bytes_max));
}

void job_result::end(std::string_view failure) {
    if (std::exchange(has_ended_, true)) return;
    if (!failure.empty() && status_["error"].is_null()) status_.set("error", failure);
    if (!is_download(style_) || !has_succeeded()) output_.resize(complete_);
    output_.shrink_to_fit();
}

bool job_result::wants_output() const {
    return has_ended_ || style_ != job_style::live || complete_ < job_page_bytes_max;
}

std::string job_result::page(std::string_view id, std::size_t cursor) {
    const auto first = std::max(cursor, dropped_) - dropped_;
    if (first > complete_ || (first > 0 && output_[first - 1] != '\n')) return {};
    auto last = complete_;
    if (last - first > job_page_bytes_max)
        last = output_.find('\n', first + job_page_bytes_max) + 1;
    const bool has_more = last < complete_;
    const auto* outcome = has_succeeded() ? "done" : "failed";
    status_.set("id", id);
    status_.set("state", has_more || !has_ended_ ? "running" : outcome);
    status_.set("cursor", dropped_ + last);
    status_.set("more", has_more);
    status_.set("messages", messages_);
    auto out = status_.dump();
    out.pop_back();
    out += R"(,"items":[)";
    if (last > first) out.append(output_, first, last - first - 1);
    std::ranges::replace(out, '\n', ',');
    out += "]}";
    if (style_ == job_style::live) {
        output_.erase(0, first);
        dropped_ += first;
        complete_ -= first;
    }
    return out;
}

}  // namespace weir::cli::console
