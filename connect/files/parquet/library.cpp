// Finds libweir_parquet.so in the folder `lake` beside the plugin that this code is linked into.
#include <dlfcn.h>

#include <filesystem>
#include <fstream>

#include "base/version.hpp"
#include "connect/files/parquet/writer.hpp"

namespace weir::connect::files::parquet {
namespace {

// cmake/lake.cmake writes the command for a build directory.
std::string how_to_add(const std::filesystem::path& plugins) {
    std::string command;
    std::getline(std::ifstream(plugins / "lake" / "build_command"), command);
    return command.empty() ? "install the package weir-lake"
                           : "in the source directory, run " + command;
}

}  // namespace

// A library that is added later is found by the next task.
std::expected<const library*, std::string> load_library() {
    Dl_info own{};
    ::dladdr(reinterpret_cast<void*>(&load_library), &own);
    const auto plugins = std::filesystem::path(own.dli_fname ? own.dli_fname : "").parent_path();
    const auto path = plugins / "lake" / "libweir_parquet.so";
    std::error_code error;
    if (!std::filesystem::exists(path, error))
        return std::unexpected("Parquet needs an optional library; " + how_to_add(plugins));
    void* const loaded = ::dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL);
    if (loaded == nullptr) return std::unexpected(std::string("cannot load ") + ::dlerror());
    const auto* found = static_cast<const library*>(::dlsym(loaded, library_symbol));
    if (found != nullptr && found->version == std::string_view(base::version)) return found;
    return std::unexpected(path.string() + " is of another version of Weir; " +
                           how_to_add(plugins));
}

}  // namespace weir::connect::files::parquet
