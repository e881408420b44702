package console

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

const (
	maxDrawn   = 300 // jobs in all graphs of a page
	boxLetters = 16  // in one line
)

// jobMap is the graph of one net. It has no boxes if it is too large.
type jobMap struct {
	Net                 futago.JobID
	Inner, Selected     bool
	Left, Width, Height int
	Boxes               []jobBox
	Edges               []jobEdge
}

// boxLook is what a page adds to a job's box.
type boxLook struct {
	Link     string
	Is       State
	Selected bool
}

type jobBox struct {
	boxLook
	Job                 futago.JobID
	Name                string
	Net                 bool
	X, Y, Width, Height int // X is its left edge, and Y its middle
	Lines               []boxLine
}

type boxLine struct {
	Text string
	Y    int
}

// Top is relative to Y.
func (b jobBox) Top() int { return -b.Height / 2 }

// Mark is an SVG path that tells the state without colour.
func (b jobBox) Mark() string {
	switch b.Is.Look {
	case "good":
		return "M7 0l3 3l5 -6"
	case "bad":
		return "M8 -3l6 6m0 -6l-6 6"
	case "fair", "poor":
		return "M11 -5v6m0 3v1"
	case "busy":
		return "M8 -4l7 4l-7 4z"
	}
	return "M8 0a3 3 0 1 0 6 0a3 3 0 1 0 -6 0"
}

type jobEdge struct {
	Path string
	// Unusual edges are taken on another end than success.
	Unusual bool
}

// wrapID breaks an ID into lines, preferably after punctuation. Nothing is left out.
func wrapID(id futago.JobID) (lines []string) {
	rest := []rune(clean(string(id)))
	for len(rest) > boxLetters+2 {
		n := boxLetters
		for i := boxLetters / 3; i < boxLetters; i++ {
			if strings.ContainsRune("-_.", rest[i]) {
				n = i + 1
			}
		}
		lines, rest = append(lines, string(rest[:n])), rest[n:]
	}
	return append(lines, string(rest))
}

// textWidth estimates the width of a line in a 12 px sans-serif font.
func textWidth(text string) (width float64) {
	for _, r := range text {
		switch {
		case strings.ContainsRune("ijlftr.-I", r):
			width += 4.4
		case strings.ContainsRune("mwMW", r) || r > 0x7f:
			width += 12
		case r >= 'A' && r <= 'Z':
			width += 9
		default:
			width += 7.4
		}
	}
	return width
}

// jobMaps draws a net and those within it.
func jobMaps(top *futago.Job, look func(futago.JobID) boxLook) (list []jobMap) {
	left := maxDrawn
	for nets := []*futago.Job{top}; len(nets) > 0; nets = nets[1:] {
		net := nets[0]
		left -= len(net.Jobs)
		if left < 0 {
			return append(list, jobMap{Net: net.ID})
		}
		if len(net.Jobs) > 0 {
			m := newJobMap(net, look)
			m.Inner, m.Selected = net != top, m.Selected || look(net.ID).Selected
			list = append(list, m)
		}
		for i := range net.Jobs {
			nets = append(nets, &net.Jobs[i])
		}
	}
	return list
}

func newJobMap(net *futago.Job, look func(futago.JobID) boxLook) jobMap {
	m, all, byID := jobMap{Net: net.ID}, make([]*vertex, len(net.Jobs)), map[futago.JobID]*vertex{}
	for i := range net.Jobs {
		j := &net.Jobs[i]
		b, lines := jobBox{boxLook: look(j.ID), Job: j.ID, Name: j.Name, Net: j.Jobs != nil}, wrapID(j.ID)
		v := &vertex{width: 72, height: float64(12 + 14*len(lines))}
		for n, text := range lines {
			b.Lines, v.width = append(b.Lines, boxLine{text, 11 + 14*n - 7*len(lines)}), max(v.width, textWidth(text)+27)
		}
		m.Boxes, m.Selected, all[i], byID[j.ID] = append(m.Boxes, b), m.Selected || b.Selected, v, v
	}
	var edges [][2]*vertex
	for i := range net.Jobs {
		if when := net.Jobs[i].When; when != nil {
			when.Each(func(c *futago.JobCondition) {
				if from := byID[c.Job]; from != nil && c.Job != "" && c.Unit == "" {
					unusual := c.Values != "" || slices.ContainsFunc(c.Ended, func(s futago.JobStatus) bool { return s != futago.JobNormal })
					edges, m.Edges = append(edges, [2]*vertex{from, all[i]}), append(m.Edges, jobEdge{Unusual: unusual})
				}
			})
		}
	}
	routes, ok := layOut(all, edges)
	if !ok {
		return jobMap{Net: net.ID}
	}
	for i, v := range all {
		b := &m.Boxes[i]
		b.X, b.Y, b.Width, b.Height = int(math.Round(v.x-v.width/2)), int(v.y), int(v.width), int(v.height)
	}
	for i, route := range routes {
		m.Edges[i].Path = edgePath(route)
	}
	left, right := math.Inf(1), math.Inf(-1)
	for _, v := range slices.Concat(append(routes, all)...) {
		left, right, m.Height = min(left, v.x-v.width/2), max(right, v.x+v.width/2), max(m.Height, int(v.y+v.height/2)+8)
	}
	m.Left, m.Width = int(left)-4, int(right-left)+8
	return m
}

// edgePath is vertical within layers and curves between them, so it passes through no box.
func edgePath(route []*vertex) string {
	var path strings.Builder
	for i := 1; i < len(route); i++ {
		a, b := route[i-1], route[i]
		from, to := a.y+a.height/2, b.y-b.height/2
		fmt.Fprintf(&path, "M%.0f %.0fC%.0f %.0f %.0f %.0f %.0f %.0fv4", a.x, from, a.x, to-6, b.x, from+2, b.x, to-4)
		if b.width == 0 {
			fmt.Fprintf(&path, "v%.0f", b.height)
		} else {
			path.WriteString("m-3 -4l3 4l3 -4")
		}
	}
	return path.String()
}
