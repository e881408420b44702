package eventrule

import (
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestLiteralDollar(t *testing.T) {
	r := Rule{Message: "${dollar}{message} ${dollar}{ $${message}"}
	v := variables{view: newView(&futago.Trap{Message: "5"}, nil), matcher: &matcher{}}
	if got, err := v.expand(r.Message), checkSearched(r.Message); got != "${message} ${ $5" || err != nil {
		t.Error(got, err)
	}
}
