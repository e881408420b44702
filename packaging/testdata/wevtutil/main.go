// Command wevtutil stands in for Wine's, which does nothing. Each line of C:\System.txt is a record.
package main

import (
	"fmt"
	"os"
	"strings"
)

func main() {
	log, err := os.ReadFile(`C:\` + os.Args[2] + ".txt")
	if err != nil {
		fmt.Fprintln(os.Stderr, "The specified channel could not be found.")
		os.Exit(15007)
	}
	records := strings.Fields(string(log))
	first := len(records)
	_, _ = fmt.Sscanf(os.Args[len(os.Args)-1], "/q:*[System[EventRecordID>=%d", &first)
	for i := max(first, 1); i <= len(records); i++ {
		fmt.Fprintf(os.Stdout, "<Event><System><Provider Name='Disk'/><EventID>7</EventID><Level>2</Level><EventRecordID>%d</EventRecordID></System>"+
			"<RenderingInfo><Message>%s</Message></RenderingInfo></Event>", i, records[i-1])
	}
}
