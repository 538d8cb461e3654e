// Reads a hand scanner whatever its keyboard layout. The scanner presses the keys that would type
// the code in its own layout, and the computer turns them into text by another one. The keys'
// positions, in `KeyboardEvent.code`, don't depend on the computer's layout.

/**
 * The letters that QWERTY, QWERTZ and AZERTY have on other keys than their names say.
 * @type {Record<string, string>[]}
 */
const layouts = [
  {},
  { KeyY: "Z", KeyZ: "Y" },
  { KeyQ: "A", KeyA: "Q", KeyW: "Z", KeyZ: "W", Semicolon: "M", KeyM: "," },
];
const codeLength = 20;

/**
 * Whether a key types a letter or a digit in one of the layouts.
 * @param {string} key a `KeyboardEvent.code`
 */
export const isCodeKey = (key) => /^(Key[A-Z]|(Digit|Numpad)\d|Semicolon)$/.test(key);

/**
 * The text of the latest keys in each layout. Earlier keys may be a name that is still in the
 * field. At most one reading is a ticket, because codes can't be guessed.
 * @param {string[]} keys
 */
export const readings = (keys) => layouts.map((layout) => keys.slice(-codeLength)
  .map((key) => layout[key] ?? /[A-Z\d]$/.exec(key)?.[0] ?? ";").join(""));
