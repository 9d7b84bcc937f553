// The reference pages live in docs/ and are included in the book by stubs. Links to and from them are written for the
// repository's layout, so this script maps them to the book's, where all pages are in one directory.
// The contributors' pages are not in the book. Their links lead from target/guide to the checkout.
const outside = /^(?:\.\.\/\.\.\/)?(benchmarks|checks|commit-protocol|internal-limits|internals|java-minor-differences|java-operators|recovery-tools|simulation|storage|verification)\.html/;
for (const link of document.querySelectorAll("main a[href]")) {
    const href = link.getAttribute("href");
    const mapped = href
        .replace(/^\.\.\/\.\.\/compatibility\.html/, "../../docs/compatibility.md")
        .replace(/^\.\.\/(\.\.\/\.\.\/(?:CHANGELOG|SECURITY))\.html/, "$1.md")
        .replace(outside, "../../docs/$1.md")
        .replace(/^\.\.\/\.\.\/errors\.html/, "error-reference.html")
        .replace(/^(?:\.\.\/\.\.|guide\/src)\/([\w-]+\.html)/, "$1");
    link.setAttribute("href", mapped);
}
for (const image of document.querySelectorAll('main img[src^="guide/src/"]')) {
    image.setAttribute("src", image.getAttribute("src").replace("guide/src/", ""));
}
