package manager

import (
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/futago/futago/internal/futago"
)

const (
	// positionRead is a small strong read, whose forwarded reply has the leader's log position.
	positionRead = "https://member" + peerForward + "/api/v1/settings/registration?consistency=strong"
	// positionTimeout bounds one attempt, so that a silent leader does not hide the election of the next.
	positionTimeout = 2 * time.Second
)

// catchUp reports whether a standby has applied all that the leader had confirmed when it was asked.
// Otherwise "nothing to change" would rest on an outdated replica.
func catchUp(ctx context.Context, m *Manager, ses *session, leader futago.MemberID) bool {
	asking, cancel := context.WithTimeout(ctx, positionTimeout)
	defer cancel()
	r, err := http.NewRequestWithContext(asking, http.MethodGet, positionRead, nil)
	if err != nil {
		return false
	}
	r.Header.Set(clientHeader, localClient)
	res, err := m.link.Client(leader).Do(r)
	if err != nil {
		return false
	}
	defer res.Body.Close()
	applied, err := strconv.ParseUint(res.Header.Get(appliedHeader), 10, 64)
	if err != nil || res.StatusCode != http.StatusOK {
		return false
	}
	ses.await(ctx, applied)
	return ses.machine.Applied().Index >= applied
}
