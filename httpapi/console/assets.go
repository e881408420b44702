package console

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"fmt"
	"html/template"
	"io/fs"
	"net/http"
	"path"
	"sync"
	"time"

	"github.com/futago/futago/httpapi/internal/encoding"
)

//go:embed static
var staticFiles embed.FS

// bundled returns the patterns of the files that are served under one name.
func bundled(name string) []string {
	switch name {
	case "console.js":
		return []string{name, "changes.js", "idiomorph.js", "live.js", "table.js", "picker.js", "menu.js", "situation.js", "terms.js", "unsaved.js", "terminal.js"}
	case "console.css":
		return []string{name, "icons.css", "parts-*.css"}
	}
	return []string{name}
}

// concatenate joins the embedded files of a directory that match the patterns, in their order.
func concatenate(files embed.FS, dir string, patterns ...string) (all []byte) {
	for _, pattern := range patterns {
		names, _ := fs.Glob(files, dir+"/"+pattern) // the patterns are valid
		for _, name := range names {
			text, _ := files.ReadFile(name) // it was just listed
			all = append(all, text...)
			if !bytes.HasSuffix(all, []byte("\n")) {
				all = append(all, '\n')
			}
		}
	}
	return all
}

type asset struct {
	plain, compressed []byte
	hash              string
}

// assets has the static files by name. Each is prepared on first use.
var assets = sync.OnceValue(func() map[string]func() asset {
	all := map[string]func() asset{}
	files, _ := staticFiles.ReadDir("static") // it is embedded
	for _, file := range files {
		all[file.Name()] = sync.OnceValue(func() asset { return newAsset(concatenate(staticFiles, "static", bundled(file.Name())...)) })
	}
	all["ja.js"] = sync.OnceValue(func() asset { return newAsset(japaneseScript()) })
	return all
})

func newAsset(text []byte) asset {
	var packed bytes.Buffer
	compress(gzip.NewWriter(&packed), text)
	return asset{text, packed.Bytes(), fmt.Sprintf("%.6x", sha256.Sum256(text))}
}

// assetURL returns an address that changes with the file's content.
func assetURL(name string) string { return "/static/" + name + "?v=" + assets()[name]().hash }

func icon(name string) template.HTML {
	//nolint:gosec // the name is escaped
	return template.HTML(`<svg class="icon" aria-hidden="true"><use href="` + assetURL("icons.svg") + "#" + template.HTMLEscapeString(name) + `"/></svg>`)
}

func serveAsset(w http.ResponseWriter, r *http.Request) {
	name := path.Base(r.URL.Path)
	a, h := assets()[name](), w.Header()
	h.Set("Cache-Control", "no-cache")
	if r.URL.Query().Get("v") == a.hash { // during an upgrade, a page may ask for the other manager's version
		h.Set("Cache-Control", "public, max-age=31536000, immutable")
	}
	h.Set("ETag", `W/"`+a.hash+`"`)
	h.Set("Vary", "Accept-Encoding")
	body := a.plain
	if encoding.AcceptsGzip(r) {
		body = a.compressed
		h.Set("Content-Encoding", "gzip")
	}
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(body))
}
