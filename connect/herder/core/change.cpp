// Readers may act on a part of a transaction, so each prefix of a decision's records is a valid
// state: a target state is written before its connector and deleted after it.
#include "connect/herder/core/change.hpp"

#include <fmt/format.h>

#include <limits>

#include "connect/herder/core/assignment.hpp"
#include "connect/herder/core/precedence.hpp"
#include "connect/herder/core/status.hpp"

namespace weir::connect::herder::core {
namespace {

decision refuse(errc code, std::string message) {
    return std::unexpected(error{.code = code, .message = std::move(message)});
}

class decider {
  public:
    decider(const group_image& image, const change& request)
        : image_(image),
          request_(request),
          name_(request.name),
          component_(image.component(name_)),
          defined_(image.definition_of(component_)) {}

    decision decide() {
        const auto kind = request_.kind;
        if (kind == change_kind::set_log_level) return set_log_level();
        if (kind == change_kind::forget) return forget();
        if (kind == change_kind::rename) return rename();
        if (kind == change_kind::create || kind == change_kind::put) return store();
        if (defined_ == nullptr) return not_found();
        if (kind == change_kind::remove) return remove();
        if (kind == change_kind::promote) return promote();
        if (kind == change_kind::set_masks) return set_masks();
        if (image_.runs_outside(component_)) return runs_outside();
        if (kind == change_kind::restart) return restart();
        set_target(request_.target);
        return std::move(accepted_);
    }

  private:
    decision store() {
        if (!is_valid_name(name_)) return invalid_name();
        if (defined_ != nullptr && !defined_->file.empty()) return read_only();
        if (!component_.pinned_to.empty()) return runs_outside();
        const bool is_create = request_.kind == change_kind::create;
        if (is_create && defined_ != nullptr)
            return refuse(errc::already_exists, fmt::format("Connector {} already exists", name_));
        if (request_.expected_revision && defined_ == nullptr) return not_found();
        if (request_.expected_revision && *request_.expected_revision != defined_->revision) {
            return refuse(errc::conflict,
                          fmt::format("another request has just changed {}; try again", name_));
        }
        const auto value = write_definition(request_.connector);
        auto stored = read_definition(value);
        if (!stored || stored->config != request_.connector.config) {
            return refuse(errc::invalid,
                          fmt::format("the configuration cannot be stored: it must be at most {} "
                                      "bytes of UTF-8, with 1 to {} tasks",
                                      value_bytes_max, tasks_max));
        }
        stored->name = name_;
        accepted_.is_created = defined_ == nullptr;
        if (accepted_.is_created) {
            plan_replacement(image_, name_, accepted_.writes);
            set_target(is_create ? request_.target : target_state::running);
        }
        if (accepted_.is_created || value != write_definition(*defined_)) {
            write(record_type::connector, value);
            assign_connector(image_, name_, &*stored, accepted_.writes);
        }
        return std::move(accepted_);
    }

    decision remove() {
        const bool is_in_present_file = image_.in_present_file(component_) != nullptr;
        if (is_in_present_file && !component_.connector) return read_only();
        if (component_.connector) write(record_type::connector, {});
        if (is_in_present_file) return std::move(accepted_);
        // Only absent members have it. It returns with them, in the same target state.
        for (const auto& [id, offered] : component_.offers)
            drop_offer(id);
        if (component_.offers.empty()) {
            assign_connector(image_, name_, nullptr, accepted_.writes);
            drop_state();
        }
        return std::move(accepted_);
    }

    // The member's return must not look as if it had added the component to its file.
    void drop_offer(const std::string& id) {
        if (const auto found = image_.members.find(id); found != image_.members.end()) {
            member_record member = found->second;
            member.keeps_history = false;
            if (!member.is_present)
                add_record(accepted_.writes, {.type = record_type::member, .scope = id},
                           write_member(member));
        }
        add_record(accepted_.writes, {.type = record_type::offer, .scope = id, .name = name_});
    }

    decision promote() {
        if (!component_.in_file) {
            return refuse(errc::conflict,
                          fmt::format("{} is not in this worker's pipeline file; send the request "
                                      "to the worker whose definition should run",
                                      name_));
        }
        if (!image_.is_alone()) plan_promotion(image_, name_, accepted_.writes);
        return std::move(accepted_);
    }

    decision restart() {
        const auto status = describe_component(image_, name_);
        const auto& wanted = request_.task;
        if (wanted && (*wanted < 0 || *wanted >= std::ssize(status->tasks)))
            return refuse(errc::task_not_found, fmt::format("Unknown task: {}-{}", name_, *wanted));
        auto counts = component_.restart_counts;
        if (counts.size() < status->tasks.size()) counts.resize(status->tasks.size(), 0);
        for (const auto& task : status->tasks) {
            if (wanted && *wanted != task.id) continue;
            if (request_.only_failed && task.state != state_name(task_state::failed)) continue;
            counts[task.id] = counts[task.id] % std::numeric_limits<std::int32_t>::max() + 1;
            accepted_.restarted.push_back(task.id);
        }
        if (!accepted_.restarted.empty()) write(record_type::restart, write_restarts(counts));
        return std::move(accepted_);
    }

    decision set_log_level() {
        if (!is_valid_name(name_)) return invalid_name();
        if (!is_valid_scope(request_.level)) return refuse(errc::invalid, "invalid log level");
        write(record_type::logger, write_level(request_.level));
        return std::move(accepted_);
    }

    decision set_masks() {
        write_masks_of_state(request_.masks);
        return std::move(accepted_);
    }

    // The record is stored under the state name, so a rename keeps it.
    void write_masks_of_state(const std::string& text) {
        const auto& was = defined_ != nullptr ? defined_->was : component_.editions.was;
        const auto& name = was.empty() ? name_ : was;
        if (text == image_.component(name).masks) return;
        auto value = text.empty() ? "" : write_masks(text);
        if (value.size() > value_bytes_max) value.clear();
        add_record(accepted_.writes, {.type = record_type::masks, .name = name}, value);
    }

    decision forget() {
        if (defined_ == nullptr) drop_state();
        return std::move(accepted_);
    }

    // Only the first member that asks finds a state to pass on.
    decision rename() {
        if (component_.target != target_state::running) {
            add_record(accepted_.writes, {.type = record_type::target, .name = request_.successor},
                       write_target(component_.target));
        }
        set_target(target_state::running);
        return std::move(accepted_);
    }

    void set_target(target_state target) {
        const bool is_unstored = target != target_state::running && component_.target_at == 0;
        if (target != component_.target || is_unstored)
            write(record_type::target, write_target(target));
    }

    void drop_state() {
        set_target(target_state::running);
        if (component_.restart_at > 0) write(record_type::restart, {});
        // A sink that returns continues at its offsets, so its masks still count.
        const auto& kind = defined_ != nullptr ? defined_->kind : component_.editions.kind;
        if (kind != "sink") write_masks_of_state({});
    }

    void write(record_type type, std::string_view value) {
        add_record(accepted_.writes, {.type = type, .name = name_}, value);
    }

    decision not_found() const {
        return refuse(errc::not_found, fmt::format("Connector {} not found", name_));
    }

    static decision invalid_name() {
        return refuse(errc::invalid, "the name is empty, too long, or has control characters");
    }

    decision read_only() const {
        if (image_.in_present_file(component_) == nullptr) {
            return refuse(
                errc::read_only,
                fmt::format("{0} is defined in the pipeline file {1} of a stopped worker; "
                            "if it was removed there, send DELETE /connectors/{0} first",
                            name_, defined_->file));
        }
        return refuse(
            errc::read_only,
            fmt::format("{} is defined in the pipeline file {}{}; edit the file and "
                        "reload it",
                        name_, defined_->file, component_.in_file ? "" : " of another worker"));
    }

    decision runs_outside() const {
        return refuse(errc::conflict,
                      fmt::format("{} belongs to a node with an earlier release of Weir; send the "
                                  "request to that node, or finish the upgrade",
                                  name_));
    }

    const group_image& image_;
    const change& request_;
    const std::string& name_;
    const component_image& component_;
    const definition* defined_;
    accepted_change accepted_;
};

}  // namespace

decision decide_change(const group_image& image, const change& request) {
    if (!image.is_loaded)
        return refuse(errc::unavailable, "this worker has not read the config topic yet");
    return decider(image, request).decide();
}

}  // namespace weir::connect::herder::core
