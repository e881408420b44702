package httpapi

import (
	"sync"

	"github.com/futago/futago"
)

// The shares of maxStreams for one custom role or viewer, and for all of them.
const (
	maxRoleStreams   = maxStreams / 4
	maxCustomStreams = maxStreams - maxRoleStreams
)

// roleStreams counts the live streams of custom roles and viewers.
type roleStreams struct {
	mu     sync.Mutex
	byRole map[string]int
	total  int
}

// add changes a role's count, unless that exceeds a share.
func (s *roleStreams) add(role string, n int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byRole[role]+n > maxRoleStreams || s.total+n > maxCustomStreams {
		return false
	}
	s.total += n
	if s.byRole == nil {
		s.byRole = map[string]int{}
	}
	s.byRole[role] += n
	if s.byRole[role] == 0 {
		delete(s.byRole, role)
	}
	return true
}

// openStreamFor is openStream within the share of a custom role. The view of a built-in role is nil.
func (a *API) openStreamFor(v *roleView) (func(), error) {
	release, err := a.openStream()
	if err != nil || v == nil {
		return release, err
	}
	if !a.roleStreams.add(v.role.Name, 1) {
		release()
		return nil, futago.Errorf(futago.CodeUnavailable, "a custom role may have %d live streams, and all custom roles and viewers together %d", maxRoleStreams, maxCustomStreams).
			WithAction("follow the other manager, or close unused streams")
	}
	return func() {
		a.roleStreams.add(v.role.Name, -1)
		release()
	}, nil
}

// takeViewerShare counts a stream of a user or token with the role viewer. Others have no such share.
func (a *API) takeViewerShare(c caller) (release func(), err error) {
	if c.custom != nil || c.role != futago.RoleViewer {
		return func() {}, nil
	}
	key := "viewer " + c.name // a role's name has no space
	if !a.roleStreams.add(key, 1) {
		return nil, futago.Errorf(futago.CodeUnavailable, "a viewer may have %d live streams, and all custom roles and viewers together %d", maxRoleStreams, maxCustomStreams).
			WithAction("follow the other manager, or close unused streams")
	}
	return func() { a.roleStreams.add(key, -1) }, nil
}

// openStreamAs is openStream within the caller's share.
func (a *API) openStreamAs(c caller) (func(), error) {
	release, err := a.openStreamFor(c.custom)
	if err != nil {
		return nil, err
	}
	releaseShare, err := a.takeViewerShare(c)
	if err != nil {
		release()
		return nil, err
	}
	return func() {
		releaseShare()
		release()
	}, nil
}
