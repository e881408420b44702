package eventrule

import (
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
)

func TestLiteralDollar(t *testing.T) {
	r := Rule{Message: "${dollar}{message} ${dollar}{ $${message}"}
	v := variables{view: newView(&futago.Trap{Message: "5"}, nil), matcher: &matcher{}}
	if got, err := v.expand(r.Message), checkSearched(r.Message); got != "${message} ${ $5" || err != nil || r.MinVersion() != clusterversion.V3 {
		t.Error(got, err, r.MinVersion())
	}
}
