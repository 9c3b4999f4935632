// Everything that a browser test needs.

export { LANGUAGES, WIDTHS, chooseLanguage, follow, navigating, navigationPaths, search } from "./chromium.mjs";
export { ALL_ROLES, CONSENT, ONE_REVIEWER, idNumber, startConsortium, subject } from "./consortium.mjs";
export { request, startSession } from "./http.mjs";
export { checkAccessibility, checkAllWidths, download, fill, openPage, planLoans, press, signIn, submitAction, unfold } from "./pages.mjs";
export { Server, eventually, interlock, lastRelease, reserveAddress, temporaryDirectory, tryInterlock } from "./process.mjs";
