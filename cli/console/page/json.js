// JSON whose numbers keep their digits: 64-bit integers, and decimals such as 1.10.

export const keeps_digits = "rawJSON" in JSON;

export class ExactNumber {
  constructor(text) {
    this.text = text;
  }
  toString() {
    return this.text;
  }
  valueOf() {
    return Number(this.text);
  }
  toJSON() {
    return JSON.rawJSON(this.text);
  }
}

// A reviver is slow, so it runs only if the text may hold a number other than a short integer.
const INEXACT = /(?:^|[:,[])\s*(?:-0|-?\d{16}|-?\d{1,15}[.eE])/;

function revive(key, value, {source}) {
  return typeof value === "number" && String(value) !== source ? new ExactNumber(source) : value;
}

export function parse(text) {
  return keeps_digits && INEXACT.test(text) ? JSON.parse(text, revive) : JSON.parse(text);
}

export function stringify(value, indent) {
  return JSON.stringify(value, null, indent);
}

export function is_object(value) {
  return value != null && Object.getPrototypeOf(value) === Object.prototype;
}
