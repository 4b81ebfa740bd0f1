#include "connect/http/client/libcurl.hpp"

#include <dlfcn.h>

namespace weir::connect::http::client {
namespace {

std::expected<libcurl_functions, std::string> load_libcurl() {
    void* const library = ::dlopen("libcurl.so.4", RTLD_NOW | RTLD_LOCAL);
    if (library == nullptr)
        return std::unexpected(std::string("cannot load libcurl: ") + ::dlerror());
    libcurl_functions out;
    bool has_all = true;
    const auto find = [&]<class Function>(Function& function, const char* name) {
        function = reinterpret_cast<Function>(::dlsym(library, name));
        has_all = has_all && function != nullptr;
    };
    find(out.easy_cleanup, "curl_easy_cleanup");
    find(out.easy_getinfo, "curl_easy_getinfo");
    find(out.easy_header, "curl_easy_header");
    find(out.easy_init, "curl_easy_init");
    find(out.easy_setopt, "curl_easy_setopt");
    find(out.easy_strerror, "curl_easy_strerror");
    find(out.global_init, "curl_global_init");
    find(out.multi_add_handle, "curl_multi_add_handle");
    find(out.multi_cleanup, "curl_multi_cleanup");
    find(out.multi_info_read, "curl_multi_info_read");
    find(out.multi_init, "curl_multi_init");
    find(out.multi_perform, "curl_multi_perform");
    find(out.multi_poll, "curl_multi_poll");
    find(out.multi_remove_handle, "curl_multi_remove_handle");
    find(out.multi_setopt, "curl_multi_setopt");
    find(out.multi_wakeup, "curl_multi_wakeup");
    find(out.slist_append, "curl_slist_append");
    find(out.slist_free_all, "curl_slist_free_all");
    if (!has_all) return std::unexpected("libcurl is too old; install version 7.87 or later");
    if (out.global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
        return std::unexpected("cannot initialize libcurl");
    return out;
}

}  // namespace

const std::expected<libcurl_functions, std::string>& libcurl() {
    static const auto loaded = load_libcurl();
    return loaded;
}

}  // namespace weir::connect::http::client
