#include "connectors/iceberg/storage/directory_storage.hpp"

#include <filesystem>

#include "connect/files/disk.hpp"
#include "connectors/iceberg/storage/random_id.hpp"

namespace weir::connectors::iceberg {
namespace {

constexpr std::uintmax_t whole_bytes_max = std::uintmax_t{256} << 20;

class local_output final : public file_output {
  public:
    local_output(disk& on, std::string path, std::unique_ptr<writable> file)
        : disk_(on), path_(std::move(path)), file_(std::move(file)) {}
    ~local_output() override {
        if (!is_finished_) (void)disk_.remove(path_);
    }

    result<> append(std::string_view bytes) override { return file_->append(bytes); }
    result<> finish() override {
        auto done = file_->sync();
        if (done) done = disk_.sync_name(path_);
        is_finished_ = done.has_value();
        return done;
    }

  private:
    disk& disk_;
    std::string path_;
    std::unique_ptr<writable> file_;
    bool is_finished_ = false;
};

// A location that is no path names no file, so the disk refuses it.
std::string path_of(const std::string& location) {
    return local_path(location).value_or("/dev/null/" + location);
}

class directory_storage final : public storage {
  public:
    explicit directory_storage(sdk::confinement limits)
        : limits_(std::move(limits)), disk_(make_posix_disk(true, limits_)) {}

    result<std::unique_ptr<file_output>> create(const std::string& location) override {
        auto file = disk_->open(path_of(location), {});
        if (!file) return std::unexpected(file.error());
        return std::make_unique<local_output>(*disk_, path_of(location), std::move(*file));
    }

    result<bool> publish(const std::string& location, const std::string& bytes) override {
        const auto temporary = path_of(location) + "." + random_token() + ".tmp";
        auto done = write(temporary, bytes);
        if (done) done = disk_->publish(temporary, path_of(location));
        if (done) return true;
        (void)disk_->remove(temporary);
        const auto found = find(location);
        if (found && *found && **found != bytes) return false;
        return std::unexpected(done.error());
    }

    result<> replace(const std::string& location, const std::string& bytes) override {
        const auto temporary = path_of(location) + "." + random_token() + ".tmp";
        const auto done = write(temporary, bytes);
        return done ? disk_->rename(temporary, path_of(location)) : done;
    }

    result<std::optional<std::string>> find(const std::string& location) override {
        std::error_code error;
        const auto size = std::filesystem::file_size(path_of(location), error);
        if (error == std::errc::no_such_file_or_directory) return std::nullopt;
        if (error) return retry_for("cannot read " + location + ": " + error.message());
        if (size > whole_bytes_max) return restart_for(location + " has more than 256 MiB");
        return read(location, 0, size);
    }

    result<std::string> read(const std::string& location, std::uint64_t offset,
                             std::uint64_t size) override {
        auto bytes = disk_->read(path_of(location), offset, size);
        if (bytes && bytes->size() != size)
            return restart_for(location + " is missing or incomplete");
        return bytes;
    }

    result<std::vector<std::string>> list(const std::string& prefix) override {
        const auto directory = prefix.substr(0, prefix.rfind('/') + 1);
        if (auto refusal = limits_.path_refusal(path_of(directory)); !refusal.empty())
            return retry_for(std::move(refusal));
        std::vector<std::string> out;
        std::error_code error;
        std::filesystem::directory_iterator entry(path_of(directory), error);
        for (std::error_code ignored; !error && entry != end(entry); entry.increment(error)) {
            const auto location = directory + entry->path().filename().string();
            if (location.starts_with(prefix))
                out.push_back(entry->is_directory(ignored) ? location + '/' : location);
        }
        if (error && error != std::errc::no_such_file_or_directory)
            return retry_for("cannot list " + directory + ": " + error.message());
        return out;
    }

    result<> remove(const std::string& location) override {
        return disk_->remove(path_of(location));
    }

  private:
    sdk::confinement limits_;
    std::unique_ptr<disk> disk_;  // stateless, so threads can share it
};

}  // namespace

std::optional<std::string> local_path(std::string_view location) {
    if (location.starts_with("file:"))
        location.remove_prefix(location.starts_with("file://") ? 7 : 5);
    return location.starts_with('/') ? std::optional<std::string>(location) : std::nullopt;
}

std::shared_ptr<storage> make_directory_storage(sdk::confinement limits) {
    return std::make_shared<directory_storage>(std::move(limits));
}

}  // namespace weir::connectors::iceberg
