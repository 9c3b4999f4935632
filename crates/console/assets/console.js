// Progressive enhancement: live regions, session expiry, copying, selecting, printing and busy forms. Pages work without it.

/** The live regions whose last refresh failed. @type {Set<HTMLElement>} */
const failing = new Set();
const statusRegion = document.getElementById("status");
/** When activity was last reported. */
let reportedAt = -Infinity;

/**
 * Shows the warning about the limit that is about to end the session, if any.
 * @param {Response} response
 */
function warnOfExpiry(response) {
  const limit = response.headers.get("x-session-limit");
  for (const warning of document.querySelectorAll("[data-limit]")) {
    warning.toggleAttribute("hidden", warning.getAttribute("data-limit") !== limit);
  }
}

/** Restarts the session's idle timeout. The status region reports a lost connection. */
function reportActivity() {
  if (!statusRegion || performance.now() - reportedAt < Number(statusRegion.dataset.interval)) return;
  reportedAt = performance.now();
  fetch("/status", { headers: { "x-live": "active" } }).then(warnOfExpiry, () => {});
}

/**
 * Replaces a region's content, keeping the focus and open details. Elements with a new id get the class `new`.
 * @param {HTMLElement} region
 * @param {string} html
 */
function replace(region, html) {
  const focused = region.contains(document.activeElement) ? document.activeElement?.id : undefined;
  const before = new Map(Array.from(region.querySelectorAll("[id]"), (element) => [element.id, element]));
  region.innerHTML = html;
  for (const element of region.querySelectorAll("[id]")) {
    const old = before.get(element.id);
    if (!old) element.classList.add("new");
    if (old instanceof HTMLDetailsElement && element instanceof HTMLDetailsElement) element.open = old.open;
  }
  if (focused) document.getElementById(focused)?.focus({ preventScroll: true });
}

/**
 * Keeps a region equal to the fragment at `data-live`. The response header `x-location` leaves the page.
 * @param {HTMLElement} region
 */
async function follow(region) {
  let shown;
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, Number(region.dataset.interval ?? 1000)));
    // The status is checked in hidden tabs too, so that they leave when the session ends.
    if (document.hidden && region.id !== "status") continue;
    try {
      const options = { headers: { "x-live": "1" }, signal: AbortSignal.timeout?.(15000) };
      const response = await fetch(region.dataset.live ?? "", options);
      const elsewhere = response.status === 401 ? statusRegion?.dataset.signIn : response.headers.get("x-location");
      if (elsewhere) return location.replace(elsewhere);
      warnOfExpiry(response);
      if (!response.ok) throw new Error(response.statusText);
      const html = await response.text();
      if (html !== shown) replace(region, html);
      shown = html;
      failing.delete(region);
    } catch {
      failing.add(region);
    }
    region.classList.toggle("stale", failing.has(region));
    document.getElementById("offline")?.toggleAttribute("hidden", failing.size === 0);
  }
}

/**
 * Copies the element named by `data-copy`, or selects it if the browser refuses.
 * @param {HTMLElement} button
 */
async function copy(button) {
  const source = document.getElementById(button.dataset.copy ?? "");
  if (!source) return;
  try {
    await navigator.clipboard.writeText(source.textContent ?? "");
    button.textContent = button.dataset.done ?? "";
  } catch {
    getSelection()?.selectAllChildren(source);
  }
}

for (const region of document.querySelectorAll("[data-live]")) {
  if (region instanceof HTMLElement) void follow(region);
}

for (const type of ["input", "keydown", "click"]) document.addEventListener(type, reportActivity);

document.addEventListener("click", (event) => {
  const button = event.target instanceof Element ? event.target.closest("button") : null;
  if (button?.dataset.copy) void copy(button);
  if (button?.hasAttribute("data-print")) print();
});

document.addEventListener("change", ({ target }) => {
  if (!(target instanceof HTMLInputElement) || !target.closest("[data-select-all]")) return;
  for (const box of target.form?.elements ?? []) {
    if (box instanceof HTMLInputElement && box.type === "checkbox") box.checked = target.checked;
  }
});

// A form is sent once. One that downloads a file or opens a tab stays on the page, so it is left alone.
document.addEventListener("submit", (event) => {
  const form = event.target;
  if (!(form instanceof HTMLFormElement) || form.target || form.hasAttribute("data-download")) return;
  if (event.submitter?.getAttribute("formmethod") === "dialog") return;
  if (form.ariaBusy === "true") return event.preventDefault();
  form.ariaBusy = "true";
  event.submitter?.classList.add("busy");
});

// Older browsers cannot unfold the letter with the print styles alone.
addEventListener("beforeprint", () => document.getElementById("letter-card")?.setAttribute("open", ""));

addEventListener("pageshow", () => {
  for (const form of document.forms) form.ariaBusy = null;
  for (const button of document.querySelectorAll(".busy")) button.classList.remove("busy");
});
