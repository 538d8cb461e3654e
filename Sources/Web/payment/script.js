// Scripts of payment providers. They must come from the provider itself, and are loaded when a
// buyer is about to pay.
import { make } from "../common/dom.js";

/** @type {Map<string, Promise<void>>} */
const scripts = new Map();

let isRefused = false;
document.addEventListener("securitypolicyviolation", () => {
  isRefused = true;
});

/** Whether the page's security policy has blocked something. A reload may help. */
export const isForbidden = () => isRefused;

/**
 * Loads a script once. If that fails, the next call tries again.
 * @param {string | undefined} address @returns {Promise<void>}
 */
export function loadScript(address) {
  if (!address) return Promise.reject(new Error("the payments program names no script for it"));
  const known = scripts.get(address);
  if (known) return known;
  const loading = new Promise((resolve, reject) => {
    const script = make("script", {
      src: address, onload: resolve, onerror: () => {
        scripts.delete(address);
        script.remove();
        reject(new Error(`${address} can't be loaded`));
      },
    });
    document.head.append(script);
  });
  scripts.set(address, loading);
  return loading;
}
