package eventrule

import (
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/futago"
)

// repeatedMessage reads rsyslog's "message repeated 5 times: [ TEXT]". Another message stands for one occurrence.
func repeatedMessage(t *futago.Trap) (times uint64, text string) {
	rest, found := strings.CutPrefix(trapview.Unpadded(t), "message repeated ")
	if !found || t.Kind != futago.KindSyslog {
		return 1, ""
	}
	number, text, found := strings.Cut(rest, " times: [")
	times, err := strconv.ParseUint(number, 10, 64)
	if !found || err != nil || times == 0 {
		return 1, ""
	}
	return min(times, maxRepeated), strings.TrimSpace(strings.TrimSuffix(text, "]"))
}

const (
	// maxLastLines bounds the senders whose last line is remembered, and maxLastLine its bytes.
	maxLastLines = 2000
	maxLastLine  = 2048
)

type lineSender struct {
	address netip.Addr
	host    string
}

type lastLine struct {
	app, message string
	severity     futago.Severity
}

// lastLines has each sender's latest syslog message, if some rule might match that.
// BSD's syslogd and many devices report its repeats as "last message repeated 5 times".
type lastLines map[lineSender]lastLine

// note remembers a message, or forgets the sender's last one.
func (l *lastLines) note(v view, mayMatch bool) {
	if v.Syslog == nil || v.repeated[0] != "" || !mayMatch && len(*l) == 0 {
		return
	}
	sender := lineSender{v.Source.Addr(), v.Host}
	if !mayMatch || len(v.Message) > maxLastLine {
		delete(*l, sender)
		return
	}
	if *l == nil || len(*l) >= maxLastLines {
		*l = lastLines{}
	}
	sender.host = strings.Clone(sender.host)
	(*l)[sender] = lastLine{strings.Clone(v.Syslog.App), strings.Clone(v.Message), v.Severity}
}

// spelledOut returns a message about the repeats of the last one in rsyslog's form, which has their text. It returns another unchanged.
func (l *lastLines) spelledOut(t *futago.Trap) *futago.Trap {
	if len(*l) == 0 || t.Syslog == nil || !strings.HasSuffix(t.Message, " times") {
		return t
	}
	rest, isRepeat := strings.CutPrefix(strings.TrimSpace(t.Syslog.App+" "+t.Message), "last message repeated ")
	times, err := strconv.ParseUint(strings.TrimSuffix(rest, " times"), 10, 64)
	last, isKnown := (*l)[lineSender{t.Source.Addr(), t.Host}]
	if !isRepeat || err != nil || !isKnown {
		return t
	}
	spelled := *t
	spelled.Syslog = new(*t.Syslog)
	spelled.Syslog.App, spelled.Severity = last.app, last.severity
	spelled.Message = fmt.Sprintf("message repeated %d times: [ %s]", times, strings.TrimSpace(last.message))
	return &spelled
}
