// disk: the file source's calls for facts of files, lists of directories and reads. Owned by the
// task. No exception leaves it; failures are values.
#pragma once

#include <cerrno>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "connect/limits/limit.hpp"
#include "connectors/file/source/position.hpp"

namespace weir::connectors::file {

class descriptor {
  public:
    descriptor() = default;
    explicit descriptor(int number) : number_(number) {}
    descriptor(descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
    descriptor& operator=(descriptor&& other) noexcept {
        if (this != &other) {
            close();
            number_ = std::exchange(other.number_, -1);
        }
        return *this;
    }
    ~descriptor() { close(); }

    bool is_open() const { return number_ >= 0; }
    int number() const { return number_; }
    void close();

  private:
    int number_ = -1;
};

struct file_facts {
    identity file;
    std::uint64_t size = 0;
    std::int64_t modified_ns = 0;
    std::int64_t changed_ns = 0;  // written, renamed or given another time
    bool regular = false;
    bool directory = false;
    bool link = false;   // the path is a symbolic link; the rest is of what it leads to
    bool linked = true;  // some directory still has it
};

// Follows links. Nothing: there is nothing (or it cannot be looked at).
std::optional<file_facts> facts_of(const std::string& path);
std::optional<file_facts> facts_of(const descriptor& open);

// Why a path cannot be looked at; empty: it can, or there is nothing of that name.
std::string refusal_of(const std::string& path);
// Absolute and without links, as far as the path exists.
std::string real_path(const std::string& path);

// What a symbolic link contains. Nothing: the path is not a link.
std::optional<std::string> link_target(const std::string& path);

// Names, without "." and "..". Nothing: it cannot be read; `why` says what is wrong.
std::optional<std::vector<std::string>> list_directory(const std::string& path, std::string& why);

// Whether keeping another file open would take a descriptor of the node's reserve.
bool is_short_of_descriptors(connect::limits::priority rank);

// An open descriptor, or a closed one with `why`.
descriptor open_file(const std::string& path, std::string& why);
// Whether an open failed for lack of descriptors. The text of ENFILE begins like that of EMFILE.
inline bool blames_descriptors(std::string_view why) {
    return !why.empty() && why.contains(": " + std::generic_category().message(EMFILE));
}

// Bytes read at an offset: fewer than wanted only at the end of the file; -1: it cannot be read.
std::int64_t read_at(const descriptor& from, std::uint64_t offset, char* into, std::size_t size);

// The end of the hole at `offset` of a sparse file; `offset` if there is none.
std::uint64_t next_data(const descriptor& from, std::uint64_t offset);

// The path by which an open file is there although it has no name any more.
std::string path_of(const descriptor& open);

std::string host_name();
using steady_time = std::chrono::steady_clock::time_point;
steady_time steady_now();
// The clock of file times; it ticks every few milliseconds only.
std::int64_t file_clock_ns();
// A number that was not drawn before.
std::uint64_t draw_number();

}  // namespace weir::connectors::file
