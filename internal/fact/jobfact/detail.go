package jobfact

import (
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// Detail converts the detail of a job or run, which is hashed state and so has no fact.
// An operator's comment in it is never translated. It returns nil for "".
func Detail(text string) *futago.Fact {
	who, operated := strings.CutPrefix(text, "by ")
	switch {
	case !operated:
		return fact.Sentence(text)
	case who == "its deadline":
		return ByDeadline.New()
	}
	user, comment, _ := strings.Cut(who, ": ")
	return By.New(user, comment)
}
