package supervise

import (
	"fmt"
	"io"
	"os"
	"time"
)

// drainTime is how long the end of a process waits for the rest of its output.
// More than a moment is needed only when something that has left the process's
// group still writes, or when the writer here waits.
const drainTime = 100 * time.Millisecond

// output hands on what a process writes.
type output struct {
	r    *os.File
	tail tail
	done chan struct{}
}

func (p *Process) openOutput(to io.Writer) (w *os.File, err error) {
	r, w, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("output: %w", err)
	}
	p.output = &output{r: r, done: make(chan struct{})}
	go p.output.copy(to)
	return w, nil
}

// closeOutput is for a process that was not started after all.
func (p *Process) closeOutput() {
	if p.output != nil {
		p.output.end()
	}
}

func (o *output) copy(to io.Writer) {
	defer close(o.done)
	buf := make([]byte, 32<<10)
	for {
		n, err := o.r.Read(buf)
		_, _ = o.tail.Write(buf[:n]) // it has no errors
		if n > 0 {
			_, _ = to.Write(buf[:n]) // a log that is full must not stop the process
		}
		if err != nil {
			return
		}
	}
}

// end waits for what the process wrote before its end, and returns the last line.
func (o *output) end() string {
	select {
	case <-o.done:
	case <-time.After(drainTime):
	}
	o.r.Close() // ends the copying, after a write that waits
	return o.tail.String()
}
