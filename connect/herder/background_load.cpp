#include "connect/herder/background_load.hpp"

#include "connect/limits/process_limits.hpp"
#include "connect/limits/threads.hpp"

namespace weir::connect::herder {

background_load::background_load(definition_ptr stored, loader_ptr loader)
    : stored_(std::move(stored)), loader_(std::move(loader)) {
    const auto load = std::make_shared<std::packaged_task<std::shared_ptr<local_component>()>>(
        [stored = stored_, loader = loader_] { return load_stored(stored, *loader); });
    result_ = load->get_future();
    auto thread = limits::try_start_thread([load] { (*load)(); });
    thread ? thread->detach() : (*load)();
}

bool background_load::await_end(milliseconds time_max) const {
    return result_.wait_for(time_max) == std::future_status::ready;
}

std::shared_ptr<local_component> background_load::take() {
    try {
        return result_.get();
    } catch (const std::exception& thrown) {
        return failed_load(stored_, *loader_,
                           limits::explain_shortage(limits::exception_text(thrown)));
    }
}

}  // namespace weir::connect::herder
