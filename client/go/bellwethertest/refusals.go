package bellwethertest

// What every daemon refuses, and which of its refusals are final, so that the fake node does the same.

import (
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
)

const (
	nameRule   = "the name of an election has 1 to 64 of [a-zA-Z0-9_-]"
	setRule    = "the name of a set of shards may have 60 characters"
	periodRule = "once_per must divide an hour (1s, 90s, 15m, 1h), divide a day (2h, 12h), or be 1 to 7 whole days " +
		"(1d, 7d): take the longest one that is not above the shortest gap between two calls"
	metadataRule = "the body is the metadata: one JSON object without fractions"
)

var (
	validName  = regexp.MustCompile(`^[a-zA-Z0-9_-]{0,64}$`) // No name means the election "default".
	onlyNumber = regexp.MustCompile(`^[-.0-9]+$`)            // The package sends each period as seconds.
	jsonString = regexp.MustCompile(`"(\\.|[^"\\])*"`)
	fraction   = regexp.MustCompile(`[0-9][.eE]`)
)

var finalReasons = map[string]bool{
	"exists": true, "node_stands": true, "observer": true, "forbidden": true, "bad_request": true, "overlap": true,
	"clock": true, "interrupted": true, "other_command": true, "running": true, "no_run": true, "ambiguous": true,
	"done": true, "unable": true, "succeeded": true, "not_known": true, "not_past": true, "deadlock": true,
}

type refusal struct {
	status     int
	code, text string
}

func refusalOf(path string, query url.Values, metadata []byte) *refusal {
	_, name, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	switch period := query.Get("once_per"); {
	case query.Has("secret"): // A report, of a session that was accepted.
	case !validName.MatchString(name):
		return &refusal{http.StatusNotFound, "bad_name", nameRule}
	case query.Has("shards") && len(name) > 60:
		return &refusal{http.StatusBadRequest, "bad_request", setRule}
	case onlyNumber.MatchString(period) && !isPeriod(period):
		return &refusal{http.StatusBadRequest, "bad_request", periodRule}
	case fraction.Match(jsonString.ReplaceAll(metadata, nil)):
		return &refusal{http.StatusBadRequest, "bad_request", metadataRule}
	}
	return nil
}

func isPeriod(text string) bool {
	const hour, day = 3600, 86400
	seconds, err := strconv.Atoi(text)
	if err != nil || seconds <= 0 || seconds > 7*day {
		return false
	}
	if seconds <= hour {
		return hour%seconds == 0
	}
	return day%seconds == 0 || seconds%day == 0
}
