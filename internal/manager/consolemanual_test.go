package manager_test

import "testing"

func TestConsoleManual(t *testing.T) {
	c := newConsoleSite(t)
	c.Open(c.base + "/config?kind=channels&new")
	c.Click(".purpose a", "Manual")
	c.See(".manual h1", "Channels")
	c.Type("[aria-label=Manual] [name=q]", "acknowledge link")
	c.pressEnter()
	c.Click(".manual h2 a", "Acknowledge from the message")
	// The heading is in sight, and not behind the top bar.
	c.Until(`(h => { const r = h.getBoundingClientRect(); return document.elementFromPoint(r.left + 2, r.top + 2) === h })(document.querySelector(':target'))`)
	for name, path := range map[string]string{"index": "", "page": "/console", "tables": "/prometheus", "search": "?q=acknowledge+link"} {
		c.inspectAll("manual-"+name, "/docs"+path)
	}
}
