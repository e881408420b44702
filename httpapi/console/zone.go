package console

import (
	"bytes"
	"net/http"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/text/lazy"
)

// Templates are shared by all zones. So Futago's own texts are rendered with their times in ownUTC, whose
// name ends in a thin space, and [console.write] moves those to the reader's zone. The times in a
// device's or a program's text stay as they are.
const ownUTCName = "UTC\u2009"

var (
	ownUTC    = time.FixedZone(ownUTCName, 0)
	anyTime   = lazy.MustCompile(`\d{4}-\d\d-\d\d[ T]\d\d:\d\d`)
	ownedTime = lazy.MustCompile(`\d{4}-\d\d-\d\d \d\d:\d\d(:\d\d)? ` + ownUTCName)
)

// zoneHeader carries the reader's zone to [console.write], as languageHeader does the language.
const zoneHeader = "Futago-Zone"

func chooseZone(w http.ResponseWriter, r *http.Request) {
	if cookie, err := r.Cookie(zoneCookie); err == nil {
		w.Header().Set(zoneHeader, cookie.Value)
	}
}

// marking returns a way to render facts that marks their times.
func marking(language *fact.Language, render func(*fact.Language, *futago.Fact) string) func(*futago.Fact) string {
	return func(f *futago.Fact) string {
		text := render(language, f)
		if anyTime().MatchString(text) {
			return render(language.In(ownUTC), f)
		}
		return text
	}
}

// markTimes marks the times in one of Futago's own sentences.
func markTimes(text string) string {
	if !strings.Contains(text, " UTC") {
		return text
	}
	return fact.English.In(ownUTC).Statement(fact.Sentence(text))
}

// inZone moves the marked times of a page to the named zone, or else to UTC.
func inZone(page []byte, name string) []byte {
	if !bytes.Contains(page, []byte(ownUTCName)) {
		return page
	}
	location, err := zone.Load(name)
	if err != nil {
		location = time.UTC
	}
	return ownedTime().ReplaceAllFunc(page, func(marked []byte) []byte {
		stamp := strings.TrimSuffix(string(marked), " "+ownUTCName)
		layout := time.DateTime[:len(stamp)]
		t, err := time.Parse(layout, stamp)
		if err != nil {
			return marked
		}
		return []byte(t.In(location).Format(layout + " MST"))
	})
}
