// The reference pages live in docs/ and are included in the book by stubs. Links to and from them are written for the
// repository's layout, so this script maps them to the book's, where all pages are in one directory.
for (const link of document.querySelectorAll("main a[href]")) {
    const href = link.getAttribute("href");
    const mapped = href
        .replace(/^\.\.\/\.\.\/errors\.html/, "error-reference.html")
        .replace(/^(?:\.\.\/\.\.|guide\/src)\/([\w-]+\.html)/, "$1");
    link.setAttribute("href", mapped);
}
for (const image of document.querySelectorAll('main img[src^="guide/src/"]')) {
    image.setAttribute("src", image.getAttribute("src").replace("guide/src/", ""));
}
