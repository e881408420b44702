package futago

import "time"

// Date is a day without a time zone, written 2027-01-31. Its value counts the days
// since 1970-01-01, which itself stands for no date.
type Date int32

// DateOf returns the day that t has in its own time zone.
func DateOf(t time.Time) Date {
	y, m, d := t.Date()
	return Date(time.Date(y, m, d, 0, 0, 0, 0, time.UTC).Unix() / secondsOfDay)
}

const secondsOfDay = 24 * 60 * 60

// UTC returns the day's midnight in UTC, for its year, month and weekday.
func (d Date) UTC() time.Time { return time.Unix(int64(d)*secondsOfDay, 0).UTC() }

// String returns the date as it is written, "" for none.
func (d Date) String() string {
	if d == 0 {
		return ""
	}
	return d.UTC().Format(time.DateOnly)
}

// MarshalText implements [encoding.TextMarshaler].
func (d Date) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (d *Date) UnmarshalText(b []byte) error {
	if len(b) == 0 {
		*d = 0
		return nil
	}
	t, err := time.Parse(time.DateOnly, string(b))
	if err != nil || DateOf(t) <= 0 {
		return Errorf(CodeInvalid, "%q is not a valid date after 1970-01-01", b).WithAction("write it like 2027-01-31")
	}
	*d = DateOf(t)
	return nil
}

// Calendar says when something may go on. Package calendar answers for it.
type Calendar struct {
	Name        string `json:"name"`
	Description string `json:"description,omitempty"`
	// TimeZone is an IANA name like "Asia/Tokyo"; default is the site's.
	TimeZone string `json:"time_zone,omitempty"`
	// From and Until are the first and the last day that it is made for. It does not
	// operate on others.
	From  Date `json:"from,omitzero"`
	Until Date `json:"until,omitzero"`
	// Workweek has the days of the week that can be business days, default "mon-fri".
	Workweek string `json:"workweek,omitempty"`
	// Holidays names calendars: the days on which those operate are holidays here.
	Holidays []string `json:"holidays,omitempty"`
	// Rules are tried in order, and the first that is for a time decides. It does not
	// operate when none is.
	Rules []CalendarRule `json:"rules"`
}

// MinVersion returns the cluster version that knows a calendar in the site's zone.
func (c Calendar) MinVersion() uint32 {
	if c.TimeZone == "" {
		return 9
	}
	return 1
}

// CalendarRule says whether a calendar operates at some hours of some days.
type CalendarRule struct {
	// Days are any of these, every day when there are none:
	//
	//	mon-fri    business day    holiday
	//	2nd tue    last business day    25th day of jun,dec
	//	2027-05-03    2027-12-29..2028-01-03    12-29..01-03 (each year)
	//	1 day after 2nd tue    2 business days before last day
	//	25th day or previous business day    1st day or next business day within 3 days
	Days []string `json:"days,omitempty"`
	// Hours are any of these, the whole day when there are none: "09:00-17:30". Those
	// beyond 24:00 belong to the night that follows the day: "22:00-26:00".
	Hours []string `json:"hours,omitempty"`
	// Closed rules say when it does not operate.
	Closed bool `json:"closed,omitempty"`
	// Note is shown with the days, like the name of a holiday.
	Note string `json:"note,omitempty"`
}

// CalendarState is a calendar with what it says now.
type CalendarState struct {
	Calendar
	Operates bool `json:"operates"`
	// ChangesAt is when that changes next; zero when it does not within ten years.
	ChangesAt time.Time `json:"changes_at,omitzero"`
}

// CalendarDay is what a calendar says of one day.
type CalendarDay struct {
	Date     Date `json:"date"`
	Business bool `json:"business"` // whether it is a business day there
	// Hours are when it operates, by the clock of its time zone: "00:00-24:00" is the whole day.
	Hours []string `json:"hours,omitempty"`
	Notes []string `json:"notes,omitempty"`
}

// Schedule says when something is due: by Cron, or by Every and From.
type Schedule struct {
	// Cron has five columns as in a crontab: minute, hour, day of the month, month, day
	// of the week. It may be @hourly, @daily, @weekly, @monthly or @yearly, too.
	Cron string `json:"cron,omitempty"`
	// Every is an interval in whole minutes, up to 24h. It is counted from the time From
	// of each day on ("00:05", default "00:00"), until midnight.
	Every Duration `json:"every,omitempty"`
	From  string   `json:"from,omitempty"`
	// At is the one time at which it is due, instead of Cron or Every.
	At time.Time `json:"at,omitzero" since:"9"`
	// Calendar, where one is named, must operate at a time for it to be due.
	Calendar string `json:"calendar,omitempty"`
	// TimeZone is an IANA name; default is that of the calendar, else the site's.
	TimeZone string `json:"time_zone,omitempty"`
}
