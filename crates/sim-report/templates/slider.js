// Each slider shows one row of its table in the graphs. Without scripts, the page shows the peak.
for (const cascade of document.querySelectorAll(".cascade")) {
  const slider = /** @type {HTMLInputElement} */ (cascade.querySelector("input"));
  const rows = [...cascade.querySelectorAll("tbody tr")];
  const show = () => {
    const step = slider.valueAsNumber;
    const cells = [...rows[step].children].map((cell) => cell.textContent);
    rows.forEach((row, index) => row.classList.toggle("current", index === step));
    for (const part of cascade.querySelectorAll("[data-steps]")) {
      part.setAttribute("class", String(part.getAttribute("data-steps")).split(",")[step]);
    }
    for (const part of cascade.querySelectorAll("[data-cell]")) {
      part.textContent = cells[Number(part.getAttribute("data-cell"))];
    }
    slider.setAttribute("aria-valuetext", cells.join("; "));
  };
  slider.addEventListener("input", show);
  slider.hidden = false;
  show();
}
