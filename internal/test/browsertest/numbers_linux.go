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

// reloadStep is how much each pause between two reloads exceeds the last. A figure such as availability
// moves with the clock and with its checks, so equal pauses would always read it at the same point of its cycle.
const reloadStep = 370 * time.Millisecond

// CompareNumbers fails unless each number, time and graph point of the open console page, in
// English, agrees with the REST API. They are read at different moments, so it tries until they do.
func (b *Browser) CompareNumbers() {
	b.t.Helper()
	var problems string
	reloadAt, reloads := time.Now().Add(patience/6), 0
	if !poll(func() bool {
		if time.Now().After(reloadAt) { // not every part of a page is live
			b.Eval("window.leaving = true; location.reload()")
			reloads++
			reloadAt = time.Now().Add(time.Duration(reloads) * reloadStep)
		}
		b.Until("!document.querySelector('.uptime:empty, #histogram:empty')")
		problems = b.Eval(numbersScript + pagesScript + "compareNumbers(consolePages)")
		return problems == "[]"
	}) {
		b.t.Errorf("%s differs from the API: %s", b.Eval("location.href"), problems)
	}
}
