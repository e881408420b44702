package manager_test

import (
	"html"
	"net/url"
	"regexp"
	"strings"

	"github.com/futago/futago/internal/site/kinds/forms"
)

var (
	listCell = regexp.MustCompile(`<td[^>]*>(?:<(?:a|span|bdi)[^>]*>)*([^<]+)`)
	listRow  = regexp.MustCompile(`<td class="main">.*?</tr>`)
)

// checkSettingsLists opens the list of every kind, and finds its first row by the text of each cell.
func (r remote) checkSettingsLists(team remote) {
	t := r.s.t
	r.do(200, "PUT", "channels/lonely", `{"name":"lonely","description":"<b>night","webhook":{"url":"http://127.0.0.1:1/planted-secret"}}`)
	r.do(200, "PUT", "dependencies/own", `{"name":"own","on":["ours-host"],"parents":["ours-host"],"alerts":["ours-port"]}`)
	searched := 0
	for _, language := range []string{"en", "ja"} {
		for _, k := range forms.Kinds() {
			if k.Describe().Plural == "nodes" { // they have a page of their own
				continue
			}
			path := "/config?kind=" + k.Describe().Plural
			page, _ := r.do(200, "GET", path, "", "Accept-Language", language)
			row := listRow.FindString(page)
			for _, cell := range listCell.FindAllStringSubmatch(row, -1) {
				text := html.UnescapeString(cell[1])
				found, _ := r.do(200, "GET", path+"&search="+url.QueryEscape(text), "", "Accept-Language", language)
				if !strings.Contains(found, row) {
					t.Errorf("%s in %s: the filter does not find %q", path, language, text)
				}
				searched++
			}
		}
	}
	if searched < 30 {
		t.Errorf("only %d cells were found", searched)
	}
	r.shows("/config?kind=channels", []string{"None: it receives no alerts", "&lt;b&gt;night"}, []string{"planted-secret", "<b>night"})
	r.shows("/config?kind=monitors&search=ours-port", []string{"name=ours-port", ">1h<"}, []string{"theirs-port"})
	r.shows("/config?kind=monitors&format=csv&sort=-name", []string{"\r\ntheirs-port,"}, nil)
	r.shows("/config?kind=dependencies", []string{"Show those of templates too"}, []string{"name=own"})
	r.shows("/config?kind=dependencies&all=1", []string{"name=own"}, nil)
	for _, kind := range []string{"monitors", "silences", "scopes"} {
		team.shows("/config?kind="+kind, []string{"ours-"}, []string{"theirs-port", "theirs-work"})
	}
	team.do(403, "GET", "/config?kind=channels", "")
	r.s.withToken(r.at, "operator").do(403, "GET", "/config?kind=users&format=csv", "")
}
