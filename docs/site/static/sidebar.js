// Folds each part of the sidebar. Only the part with the current page is open, or else the first part.
document.addEventListener("DOMContentLoaded", () => {
    const parts = [...document.querySelectorAll(".sidebar-tree > .caption")].map((caption) => {
        const part = document.createElement("details");
        const title = document.createElement("summary");
        const pages = caption.nextElementSibling;
        title.className = "caption";
        title.textContent = caption.textContent;
        caption.replaceWith(part);
        part.append(title, pages);
        return part;
    });
    (parts.find((part) => part.querySelector(".current-page")) ?? parts[0]).open = true;
});
