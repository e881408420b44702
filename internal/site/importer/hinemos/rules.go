package hinemos

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// rule appends a rule to the monitor's own set.
func (m *monitor) rule(r eventrule.Rule) {
	r.Order = len(m.rules) + 1
	r.Name, r.Set, r.Description = fmt.Sprint(stem(m.id), r.Order), m.out.Name, origin+join(": ", cmp.Or(m.out.Description, m.id), r.Description)
	r.On, r.Calendar, r.Disabled = m.out.On, m.out.Calendar, !m.judges
	if r.Ignore {
		r.Priority, r.Message = "", ""
	}
	original := r.Event.Text
	if original == "" || r.Event.Trap != "" {
		original = "${line}"
	}
	if r.Message != "" && r.Message != original {
		r.Detail = original
	}
	if m.ok(cmp.Or(eventrule.Rules.Validate(&r), eventrule.Rules.CheckFaults(nil, &r))) {
		m.rules = append(m.rules, r)
	}
}

// patterns adds a rule for each pattern. message is for those that have none.
func (m *monitor) patterns(list []*element, match eventrule.Match, message string) {
	for _, e := range m.validPatterns(list) {
		failure := m.attempt(e, func() {
			pattern, exclude := m.wholeExcept(e.raw("pattern"), ignoresCase(e))
			match.Pattern, match.Exclude = eventrule.Pattern(pattern), eventrule.Pattern(exclude)
			r := eventrule.Rule{Description: e.word("description"), Event: match, Ignore: !e.enabled("processType")}
			if r.Ignore {
				e.ignore("priority", "message")
			} else {
				r.Priority, r.Message = priorityOf(e, "priority"), cmp.Or(m.ruleText(e.raw("message"), match.Text), message)
			}
			m.rule(r)
			if m.ok(nil) && !r.Ignore && match.Trap == "" {
				m.rulePatterns[m.rules[len(m.rules)-1].Name] = e.raw("pattern")
			}
		})
		if failure != "" {
			m.leaveOut("pattern %s, whose matches now reach the later patterns: %s", e.word("orderNo"), failure)
		}
	}
}

var (
	trapBinding  = lazily(`%parm\[(#[1-9]\d*)\]%`)
	trapVariable = lazily(`%(parm\[[^\]]*\]|id|uei)%`)
	trapOID      = lazily(`^[0-2](\.\d{1,10})+$`)
)

func (m *monitor) ruleText(text, line string) string {
	text = trapBinding().ReplaceAllString(strings.ReplaceAll(text, "${", "${dollar}{"), "$${$1}")
	text = strings.ReplaceAll(text, "#[LOG_LINE]", line)
	if other := cmp.Or(variableSyntax().FindString(text), trapVariable().FindString(text)); other != "" {
		m.approximate("%s is not replaced in its texts", other)
	}
	return text
}

func (m *monitor) syslog() {
	m.patterns(m.item.ordered("stringValue", "orderNo"), eventrule.Match{Kinds: []futago.Kind{futago.KindSyslog}, Text: "${line}"}, "")
}

func (m *monitor) tagged(tag, text string) {
	m.patterns(m.item.ordered("stringValue", "orderNo"), eventrule.Match{Kinds: []futago.Kind{futago.KindCustomTrap}, Tag: tag, Text: text}, "")
}

func (m *monitor) logFile() {
	e := m.info
	log := &monitoring.Log{Path: joinPath(m.nodeText(e.word("directory")), m.globWith(e.raw("fileName"), m.nodeText)), Encoding: encoding(e.word("fileEncoding"))}
	if name := e.word("fileEncoding"); log.Encoding == "" && name != "" {
		m.approximate("the encoding is detected, because %s cannot be chosen", name)
	}
	if head := e.raw("filePatternHead"); head != "" {
		log.Start = monitoring.Pattern(m.regex(head))
	}
	m.out.Log, m.out.Every, m.out.AllowEmpty = log, 0, true
	m.tagged(m.out.Name, "${message}")
	wanted := ""
	for _, r := range m.rules {
		if !r.Ignore {
			wanted = join("|", wanted, string(r.Event.Pattern))
		}
	}
	if !m.head.flag("collectorFlg") { // only the lines that can raise an alert become events
		log.Match = monitoring.Pattern(wanted)
		if m.out.Validate() != nil || wanted == "" {
			log.Match = ""
			m.approximate("every line of its files is stored as an event; set log.match to store fewer")
		}
	}
}

// globWith is glob for a name with variables, which text translates.
func (c *converter) globWith(java string, text func(string) string) string {
	return text(c.glob(substitute(java, func(name string) string { return regexp.QuoteMeta("#[" + name + "]") })))
}

// values reads a list whose entries wrap a setting of the same name.
func values(e *element, name string) (list []string) {
	for _, entry := range e.all(name) {
		entry.ignore("monitorId")
		entry.consumed = entry.children == nil
		list = append(list, cmp.Or(entry.word(name), strings.TrimSpace(entry.text)))
	}
	return distinct(list)
}

func (m *monitor) windowsEvents() {
	var log monitoring.EventLog
	gap := false
	for _, level := range [][2]string{{"Critical", "critical"}, {"Error", "error"}, {"Warning", "warning"}, {"Informational", "information"}, {"Verbose", ""}} {
		if !m.info.flag("level" + level[0]) {
			gap = true
		} else {
			log.Level = level[1]
			if gap {
				m.approximate("it also reads the levels above %s", level[0])
			}
		}
	}
	for _, id := range values(m.info, "eventId") {
		n, err := strconv.Atoi(id)
		m.ok(err)
		log.IDs = append(log.IDs, n)
	}
	for _, source := range values(m.info, "source") {
		log.Match = monitoring.Pattern(join("|", string(log.Match), "^"+regexp.QuoteMeta(source)+` \d+: `))
	}
	m.approximate(`it needs the nodes' WinRM settings, and its patterns see "SOURCE ID: message" instead of Hinemos's text`)
	for i, name := range values(m.info, "log") {
		check := m.out
		log.Name = name
		check.EventLog = new(log)
		if i == 0 {
			m.out = check
		} else {
			check.Name = fmt.Sprint(stem(m.id), "log", i+1)
			m.further = append(m.further, check)
		}
		m.tagged(check.Name, "${message}")
	}
}

func (m *monitor) customTrap() {
	key := m.info.raw("targetKey")
	if m.info.flag("convertFlg") {
		m.fail("the difference between two custom traps cannot be judged")
	}
	if m.judgesText() {
		if key == ".*" {
			key = ""
		} else {
			key = strings.ReplaceAll(key, `\.`, ".")
			if strings.ContainsAny(key, `\*+?()[]{}|^$`) {
				m.fail("the key of a text trap must be a plain name, not a pattern")
			}
		}
		m.tagged(key, "${value}")
		return
	}
	t := m.threshold(1, true)
	match := eventrule.Match{Kinds: []futago.Kind{futago.KindCustomTrap}, Text: "${tag}", Pattern: eventrule.Pattern(m.whole(key, ""))}
	m.rule(eventrule.Rule{Event: match, Threshold: &eventrule.Threshold{Warning: t.Warning, Critical: t.Critical}})
	m.rule(eventrule.Rule{Event: match, Threshold: &eventrule.Threshold{Below: true, Warning: justBelow(t.Low.Warning), Critical: justBelow(t.Low.Critical)}})
	if m.ok(nil) {
		m.rules[1].Set = stem(m.id) + "low"
	}
}

// justBelow is for a rule's threshold, which includes its limit.
func justBelow(limit *float64) *float64 {
	if limit == nil {
		return nil
	}
	return new(*limit - max(*limit, -*limit, 1)*1e-12)
}

func (m *monitor) traps() {
	if m.info.flag("communityCheck") {
		m.leaveOut("its community: Futago checks communities for all traps, in the intake settings")
	}
	if m.info.flag("charsetConvert") {
		m.leaveOut("its character set: Futago detects it, or takes it from the intake settings")
	}
	m.info.ignore("communityName", "charsetName")
	others := m.info.flag("notifyofReceivingUnspecifiedFlg", "priorityUnspecified")
	for _, e := range m.info.all("trapValueInfos") {
		m.labels[e] = "monitor " + m.id + ", trap " + e.word("uei")
		m.try(e, func() { m.trap(e, others) })
	}
	if others {
		m.rule(eventrule.Rule{Event: eventrule.Match{Kinds: []futago.Kind{futago.KindSNMPTrap}}, Priority: priorityOf(m.info, "priorityUnspecified")})
	}
}

func (m *monitor) trap(e *element, others bool) {
	match := eventrule.Match{Trap: strings.TrimPrefix(e.word("trapOid"), ".")}
	switch generic, specific := e.within("genericId", 6, 0, 6), e.number("specificId", 0); {
	case e.number("version", 1) != 0:
	case generic < 6:
		match.Trap = fmt.Sprint("1.3.6.1.6.3.1.1.5.", generic+1)
	default:
		match.Trap += fmt.Sprint(".0.", specific)
	}
	if !trapOID().MatchString(match.Trap) {
		m.fail("its OID is not valid")
		return
	}
	r := eventrule.Rule{Description: join("::", e.word("mib"), e.word("uei")), Event: match, Priority: priorityOf(e, "priorityAnyVarbind"), Message: m.ruleText(e.raw("logmsg"), "")}
	switch {
	case !e.enabled("validFlg"):
		e.consumed, r.Ignore = true, true
		m.leaveOut("it is disabled")
	case e.flag("processingVarbindSpecified", "formatVarBinds", "varBindPatterns"):
		match.Text, r.Ignore = m.ruleText(e.raw("formatVarBinds"), ""), true
		m.patterns(e.ordered("varBindPatterns", "orderNo"), match, r.Message)
	}
	if !r.Ignore || others { // a listed trap must not reach the rule for unlisted ones
		m.rule(r)
	}
}
