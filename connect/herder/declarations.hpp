// Declares the types of connect/herder, for headers that only name them.
#pragma once

namespace weir::connect::herder {

class member;

}  // namespace weir::connect::herder
