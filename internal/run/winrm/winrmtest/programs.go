package winrmtest

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"html"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// run imitates the programs that the client itself uses.
func (s *Server) run(p *Process) uint32 {
	switch name, deletes := strings.CutPrefix(p.Line, `del "%TEMP%\`); {
	case len([]rune(p.Line)) > 8191:
		fmt.Fprint(p.Stderr, "The command line is too long.\r\n")
		return 1
	case deletes:
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.files, strings.TrimSuffix(name, `"`))
	case strings.HasPrefix(p.Line, "powershell -NoProfile -NonInteractive -EncodedCommand") && !s.RealUploads:
		s.upload(p)
	case strings.HasPrefix(p.Line, "wevtutil qe "):
		_, _ = p.Stdout.Write(wide("\ufeff" + s.queryEvents(p.Line)))
	case s.Run != nil:
		return s.Run(p)
	default:
		fmt.Fprint(p.Stdout, p.Line, "\r\n")
	}
	return 0
}

func (s *Server) upload(p *Process) {
	input, _ := io.ReadAll(p.Stdin())
	text, _, complete := strings.Cut(string(input), "#")
	if !complete {
		return
	}
	var lines [][]byte
	for line := range strings.FieldsSeq(text) {
		data, _ := base64.StdEncoding.DecodeString(line)
		lines = append(lines, data)
	}
	content := slices.Concat(lines[1:]...)
	fmt.Fprintf(p.Stdout, "%X\r\n", sha256.Sum256(content))
	s.mu.Lock()
	defer s.mu.Unlock()
	s.files[string(lines[0])] = content
}

// Files returns the uploaded files. Those in %TEMP% have relative paths.
func (s *Server) Files() map[string][]byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.files)
}

// event is the XML of a record, whose number is its position.
type event string

// Log appends a record to the event log.
func (s *Server) Log(level int, message string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.events = append(s.events, event(fmt.Sprintf(`<Event xmlns='http://schemas.microsoft.com/win/2004/08/events/event'><System><Provider Name='Disk'/><EventID Qualifiers='0'>7</EventID>`+
		`<Level>%d</Level><TimeCreated SystemTime='%s'/><EventRecordID>%d</EventRecordID></System><RenderingInfo><Message>%s</Message></RenderingInfo></Event>`,
		level, time.Now().UTC().Format(time.RFC3339Nano), len(s.events)+1, html.EscapeString(message))))
}

// ClearLog empties the event log, which restarts its numbers.
func (s *Server) ClearLog() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.events = nil
}

var eventOptions = regexp.MustCompile(`/c:(\d+) (?:/rd:true|"/q:\*\[System\[EventRecordID>=(\d+)\]\]")`)

func (s *Server) queryEvents(line string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	m := eventOptions.FindStringSubmatch(line)
	count, _ := strconv.Atoi(m[1])
	first, err := strconv.Atoi(m[2])
	if err != nil {
		first = len(s.events)
	}
	var out strings.Builder
	for i := max(0, first-1); i < len(s.events) && count > 0; i, count = i+1, count-1 {
		out.WriteString(string(s.events[i]) + "\r\n")
	}
	return out.String()
}
