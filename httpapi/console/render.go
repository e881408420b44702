package console

import (
	"bytes"
	"html/template"
	"net/http"
)

// write executes a template into memory first, so that an error in it is not
// sent as half a page with status 200.
func (c *console) write(w http.ResponseWriter, status int, t *template.Template, name string, data any) {
	if p, ok := data.(page); ok {
		p.console = c
		data = p
	}
	if w.Header().Get(languageHeader) == "ja" {
		t = japanese().templates(t)
	}
	var buf bytes.Buffer
	if err := t.ExecuteTemplate(&buf, name, data); err != nil {
		c.log.Error("template failed", "template", name, "err", err)
		http.Error(w, "internal error; see this manager's log", http.StatusInternalServerError)
		return
	}
	sendBody(w, status, "text/html; charset=utf-8", inZone(buf.Bytes(), w.Header().Get(zoneHeader)))
}
