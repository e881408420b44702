package browsertest

import (
	_ "embed"
	"time"
)

var (
	//go:embed numbers.js
	numbersScript string
	//go:embed pages.js
	pagesScript string
)

// keepPlots leaves each graph's object in its element, so that its points can be read.
const keepPlots = `{"source":"{ let real; Object.defineProperty(window, 'uPlot', { set: (v) => { real = v }, ` +
	`get: () => new Proxy(real, { construct(_, a) { const u = new real(...a); return u.root.plot = u } }) }) }"}`

// CompareNumbers fails unless each number, time and graph point of the open console page, in
// English, agrees with the REST API. They are read at different moments, so it tries until they do.
func (b *Browser) CompareNumbers() {
	b.t.Helper()
	var problems string
	loaded := time.Now()
	if !poll(func() bool {
		if time.Since(loaded) > patience/6 { // not every part of a page is live
			b.Eval("window.leaving = true; location.reload()")
			loaded = time.Now()
		}
		b.Until("!document.querySelector('.uptime:empty, #histogram:empty')")
		problems = b.Eval(numbersScript + pagesScript + "compareNumbers(consolePages)")
		return problems == "[]"
	}) {
		b.t.Errorf("%s differs from the API: %s", b.Eval("location.href"), problems)
	}
}
