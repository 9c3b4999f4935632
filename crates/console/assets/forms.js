// Keeps what was typed across a refused form or a change of language. The entries stay in the tab's
// session storage only until the next page has loaded, or the one after an error page.

const KEY = "typed";

/** @typedef {{ path: string, values: Record<string, string | boolean>, isWanted: boolean }} Typed */

/**
 * The controls that a person fills in, each with a name that is the same in every language.
 * @returns {[string, HTMLInputElement][]}
 */
function controls() {
  const selector = "main :is(input, select, textarea)[name]:not([type=hidden], [type=file], [type=password])";
  const all = /** @type {NodeListOf<HTMLInputElement>} */ (document.querySelectorAll(selector));
  return Array.from(all, (control) => {
    const form = control.form?.getAttribute("id") ?? control.form?.getAttribute("action");
    return [JSON.stringify([form, control.name, isTick(control) && control.value]), control];
  });
}

/** @param {HTMLInputElement} control */
function isTick(control) {
  return control.type === "checkbox" || control.type === "radio";
}

/** @param {boolean} isWanted Whether the next page needs the entries even if it reports no refusal. */
function save(isWanted) {
  const entries = controls().map(([name, control]) => [name, isTick(control) ? control.checked : control.value]);
  sessionStorage.setItem(KEY, JSON.stringify({ path: location.pathname, values: Object.fromEntries(entries), isWanted }));
}

function restore() {
  /** @type {Typed | null} */
  const typed = JSON.parse(sessionStorage.getItem(KEY) ?? "null");
  sessionStorage.removeItem(KEY);
  if (!typed) return;

  if (document.querySelector(".problem")) {
    sessionStorage.setItem(KEY, JSON.stringify({ ...typed, isWanted: true }));
  } else if (document.querySelector("[data-refused]") || (typed.isWanted && typed.path === location.pathname)) {
    for (const [name, control] of controls()) {
      const value = typed.values[name];
      if (typeof value === "boolean") control.checked = value;
      if (typeof value === "string") control.value = value;
    }
  }
}

/**
 * Shows a preview again in the chosen language. Unlike other forms, a preview is safe to send twice.
 * @param {HTMLFormElement} language
 * @param {HTMLElement | null} choice
 * @param {HTMLButtonElement} preview
 */
async function translatePreview(language, choice, preview) {
  const body = new URLSearchParams(Array.from(new FormData(language, choice), ([name, value]) => [name, String(value)]));
  await fetch(language.action, { method: "POST", body, redirect: "manual" });
  preview.form?.requestSubmit(preview);
}

// The answer to a form takes the form's place in the history, so that Back and Reload send nothing again.
const answered = document.querySelector("main")?.dataset.answers;
if (answered) history.replaceState(null, "", answered);
restore();

document.addEventListener("submit", (event) => {
  const form = event.target;
  if (!(form instanceof HTMLFormElement)) return;
  const isLanguage = form.getAttribute("id") === "language";
  const preview = document.querySelector("[data-preview]");

  if (isLanguage && preview instanceof HTMLButtonElement) {
    event.preventDefault();
    void translatePreview(form, event.submitter, preview);
  } else if (!form.target && !form.hasAttribute("data-download") && document.querySelector("#status")) {
    save(isLanguage);
  }
});
