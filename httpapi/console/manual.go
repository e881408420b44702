package console

import (
	"html/template"
	"net/http"
	"strings"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/manual"
)

type manualBody struct {
	Query    string
	Hits     []manual.Hit
	Text     template.HTML
	Sections []manual.Section
}

// manualPage shows a page of the manual, one of its images, or the result of a search.
func (c *console) manualPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	name := chi.URLParam(r, "page")
	if image := manual.File(name); image != nil && strings.HasSuffix(name, ".png") {
		sendBody(w, http.StatusOK, "image/png", image)
		return nil
	}
	text := manual.Open(name)
	if text == nil {
		return futago.Errorf(futago.CodeNotFound, "the manual has no such page")
	}
	shown := page{Title: "Manual", Nav: manual.Path, Caller: who}
	body := manualBody{Query: typed(r.URL.Query().Get("q"))}
	if body.Query != "" {
		body.Hits = manual.Search(body.Query)
	} else {
		shown.Name = text.Title
		body.Text = template.HTML(text.HTML) //nolint:gosec // rendered from the embedded pages
		body.Sections = text.Sections[min(1, len(text.Sections)):]
	}
	shown.Body = body
	c.render(w, http.StatusOK, "manual", shown)
	return nil
}

// Manual is the address of the page about the form's kind.
func (d formData) Manual() string { return manual.About(d.Plural) }
