package fact

import (
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/human"
	"github.com/futago/futago/internal/text/lazy"
)

const (
	// TimeLayout is how an argument has a time.
	TimeLayout   = "2006-01-02 15:04:05 MST"
	minuteLayout = "2006-01-02 15:04 MST"
	// inUTC ends the name of a second argument for a time in another zone, whose abbreviation may be ambiguous.
	inUTC = "_utc"
)

func setTime(f *futago.Fact, name string, t time.Time) {
	if t.IsZero() {
		return
	}
	setArg(f, name, t.Format(TimeLayout))
	if t.Location() != time.UTC {
		setArg(f, name+inUTC, t.UTC().Format(TimeLayout))
	}
}

// In returns the language with all times in one zone, and durations rounded. The output of other programs keeps its own.
func (l Language) In(zone *time.Location) *Language {
	l.zone = zone
	return &l
}

// arg returns an argument as the language shows it.
func (l *Language) arg(f *futago.Fact, name string) string {
	switch {
	case l.zone == nil || Is(f, output):
		return f.Args[name]
	case f.Args[name+inUTC] != "":
		return l.convertTimes(f.Args[name+inUTC])
	}
	return l.convertTimes(f.Args[name])
}

var timestamp = lazy.MustCompile(`\b\d{4}-\d\d-\d\d( \d\d:\d\d(:\d\d)? UTC\b|T\d\d:\d\d:\d\d(Z\b|[+-]\d\d:\d\d))`)

// duration finds what [time.Duration.String] writes from a second, if that can be shorter.
var duration = lazy.MustCompile(`\b((\d+h)?\d+m\d+(\.\d+)?|\d+\.\d+)s\b`)

// roundDuration keeps tenths only below 10 s, and omits the units that are zero.
func roundDuration(text string) string {
	d, err := time.ParseDuration(text)
	if err != nil {
		return text
	}
	if d < 10*time.Second {
		return d.Round(100 * time.Millisecond).String()
	}
	return human.Duration(d.Round(time.Second))
}

// convertTimes moves each time in a text to the language's zone, and rounds each duration. Without a zone, it does neither.
func (l *Language) convertTimes(text string) string {
	if l.zone == nil {
		return text
	}
	text = duration().ReplaceAllStringFunc(text, roundDuration)
	return timestamp().ReplaceAllStringFunc(text, func(stamp string) string {
		if t, err := time.Parse(time.RFC3339, stamp); err == nil {
			return t.In(l.zone).Format(TimeLayout)
		}
		for _, layout := range []string{TimeLayout, minuteLayout} {
			t, err := time.Parse(layout, stamp)
			if err == nil {
				return t.In(l.zone).Format(layout)
			}
		}
		return stamp
	})
}
