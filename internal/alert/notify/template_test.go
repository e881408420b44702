package notify

import (
	"errors"
	"strings"
	"testing"
)

func TestTemplateCannotCollectMemory(t *testing.T) {
	const large = `{{$a := printf "%999d%999d%999d%999d%999d%999d%999d%999d%999d" 1 1 1 1 1 1 1 1 1}}`
	for text, want := range map[string]error{
		large + strings.Repeat("{{$b := print $a}}", 900):  nil,
		large + strings.Repeat("{{$b := print $a}}", 1000): errTooMuch,
		large + "{{print $a $a}}":                          errTooLarge,
		`{{printf "%9999v" .Alerts}}`:                      errTooLarge,
	} {
		l := letter{Message: message(), channel: &Channel{}}
		if _, err := l.render("text", text); !errors.Is(err, want) {
			t.Errorf("%.120s: got %v, want %v", text, err, want)
		}
	}
}
