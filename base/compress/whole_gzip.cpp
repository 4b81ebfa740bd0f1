#include "base/compress/whole_gzip.hpp"

#include <climits>

#include "base/compress/compressor.hpp"
#include "base/compress/inflater.hpp"

namespace weir::base {

bool gzip(std::string_view text, int level, std::string& into) {
    if (text.size() > UINT_MAX / 2) return false;
    into.clear();
    const auto stream = make_gzip_compressor(level);
    return stream && stream->append(text, into) && stream->finish(into);
}

bool gunzip(std::string_view data, std::size_t bytes_max, std::string& into) {
    into.clear();
    const auto stream = make_gzip_inflater();
    while (stream && into.size() < bytes_max) {
        const auto done = into.size();
        into.resize(std::min(bytes_max, std::max<std::size_t>(done * 2, 64 * 1024)));
        const auto step = stream->run(data, into.data() + done, into.size() - done);
        into.resize(done + step.made);
        data.remove_prefix(step.taken);
        if (step.between) return true;
        if (step.damaged || step.taken + step.made == 0) break;
    }
    return false;
}

}  // namespace weir::base
