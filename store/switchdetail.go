package store

import (
	"regexp"
	"sync"

	"github.com/futago/futago/internal/futago"
)

// Below cluster version 4, only a switch's detail says that it was a drill, or how a host was fenced.
var switchDetail = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(?:it lost contact with manager \S+; )?(drill by [^:]*(?:: )?)?` +
		`(?:(fence device \S+ powered host)|(fence device \S+ confirmed)|([^:]* confirmed that host \S+ is off$))?`)
})

// completeSwitch sets the fields that an earlier cluster version did not store. Apply must not call it.
func completeSwitch(s futago.Switch) futago.Switch {
	if s.Drill || s.Fenced != "" {
		return s
	}
	match := switchDetail().FindStringSubmatch(s.Detail)
	s.Drill = match[1] != ""
	switch {
	case match[2] != "":
		s.Fenced = futago.FencedPoweredOff
	case match[3] != "":
		s.Fenced = futago.FencedFoundOff
	case match[4] != "":
		s.Fenced = futago.FencedByOperator
	}
	return s
}
