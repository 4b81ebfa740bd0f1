// side_question: asks the cluster on another thread, because a broker that does not answer must not
// hold up a task's records. Belongs to the thread of its run.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <utility>

#include "connect/limits/threads.hpp"

namespace weir::connect::worker {

template <class Answer>
class side_question {
  public:
    bool is_open() const { return state_ != nullptr; }

    // `job` may outlive the task, so it must own all that it uses. Without a free thread, nothing
    // is asked.
    template <class Job>
    void ask(Job job) {
        state_ = std::make_shared<state>();
        auto thread = limits::try_start_thread([shared = state_, job = std::move(job)] {
            shared->answer = job();
            shared->is_answered = true;
        });
        if (!thread) return cancel();
        thread->detach();
    }

    // Does not wait. An answer closes the question.
    std::optional<Answer> take() {
        if (!state_ || !state_->is_answered) return std::nullopt;
        return std::move(std::exchange(state_, nullptr)->answer);
    }

    void cancel() { state_.reset(); }

  private:
    struct state {
        Answer answer;
        std::atomic<bool> is_answered = false;
    };
    std::shared_ptr<state> state_;
};

}  // namespace weir::connect::worker
