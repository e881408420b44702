package sessioncsv

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago"
)

type nestedSession struct{ Source }

func (nestedSession) Sessions(context.Context, futago.SessionQuery) (futago.SessionPage, error) {
	var h futago.SessionHead
	h.Trigger = futago.JobTrigger{Kind: "job", Run: "k3f9x2m7~reports~1"}
	return futago.SessionPage{Sessions: []futago.SessionHead{h}}, nil
}

func TestByNamesTheParentSession(t *testing.T) {
	var out strings.Builder
	if err := (Export{Zone: time.UTC}).Write(t.Context(), &out, nestedSession{}); err != nil || !strings.Contains(out.String(), ",job,job reports of session k3f9x2m7,") {
		t.Error(out.String(), err)
	}
}
