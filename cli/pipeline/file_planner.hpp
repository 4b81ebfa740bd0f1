// file_planner: answers POST /plan for pipeline files. Thread safe.
//
// A pipeline file can read any file and variable of the process, which a login to the HTTP port
// must not allow. The caller therefore proves that it can read a key in the data directory.
#pragma once

#include <filesystem>
#include <mutex>

#include "connect/herder/requests.hpp"
#include "connect/http/message.hpp"
#include "connect/pipeline/difference.hpp"

namespace weir::cli {

// The part of a reload's decision that concerns the whole file. Adds to the errors of `read`, and
// returns no changes if there are any.
connect::pipeline::difference review_file(const connect::pipeline::pipeline& current,
                                          const connect::herder::component_table& components,
                                          connect::pipeline::reading& read);

class file_planner {
  public:
    // `path` is that of the running pipeline. The others outlive this.
    file_planner(std::string path, connect::herder::member& member,
                 connect::herder::requests& requests);

    void set_current(connect::pipeline::pipeline current);
    connect::http::response answer(const base::json::value& request);

  private:
    std::expected<std::string, std::string> key();
    connect::changes::plan plan(std::vector<connect::pipeline::pipeline_file> files);

    const std::string path_;
    const std::filesystem::path key_path_;
    connect::herder::member& member_;
    connect::herder::requests& requests_;

    std::mutex mutex_;  // of all that follows
    std::shared_ptr<const connect::pipeline::pipeline> current_;
    std::string key_;
};

}  // namespace weir::cli
