package logs

import (
	"bytes"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"simulate/incident/logs/internal/messages"
	"simulate/sim/wire"
)

// cliTables is the state of reading kafka-consumer-groups output.
type cliTables struct {
	columns   []string              // of the current table; nil outside a table
	named     string                // the group of the last notice or command line, for tables without a GROUP column
	pending   map[string]int        // by group: the index of a notice's event, which the next table completes
	latest    map[string]*snapshot  // by group, since the last date or command line
	rows      map[string]*groupRows // of the current table
	stateless []int                 // indexes of events that have members and may lack a state
	stderr    bool                  // the source contains a notice, so it includes standard error
}

// snapshot is one sample of a group, which can span a state, a member and an offsets table.
type snapshot struct {
	event  int
	tables [][]string // the columns of each
}

// groupRows collects the rows of one group in a table.
type groupRows struct {
	event   int
	members map[string]bool
}

var (
	cliNotice   = regexp.MustCompile("^(?:Warning: |Error: )?Consumer group ['`](.+)['`] (has no active members|is rebalancing|does not exist|is dead)")
	cliNotFound = regexp.MustCompile(`^Error: .*GroupIdNotFoundException: Group (.+) (not found)`)
	cliCommand  = regexp.MustCompile(`kafka-consumer-groups.* --group[ =]['"]?([^\s'"]+)`)
)

// noticeOf reads a line such as "Warning: Consumer group 'orders' is rebalancing."
func noticeOf(line []byte) (group []byte, what string, ok bool) {
	for _, pattern := range []*regexp.Regexp{cliNotice, cliNotFound} {
		if m := pattern.FindSubmatch(line); m != nil {
			return m[1], string(m[2]), true
		}
	}
	return nil, "", false
}

// tableOf returns the columns of a table header, or nil for any other line.
func tableOf(line []byte) []string {
	if bytes.ContainsFunc(line, unicode.IsLower) {
		return nil
	}
	columns := strings.Fields(string(line))
	if len(columns) < 2 || !slices.Contains([]string{"GROUP", "TOPIC", "COORDINATOR", "CONSUMER-ID"}, columns[0]) {
		return nil
	}
	if slices.Contains(columns, "STATE") || slices.Contains(columns, "CONSUMER-ID") || slices.Contains(columns, "TYPE") {
		return columns
	}
	return nil
}

// cliLine reads one line of the tool's output.
func (p *sampler) cliLine(line []byte) {
	if columns := tableOf(line); columns != nil {
		p.columns, p.rows = columns, map[string]*groupRows{}
	} else if group, what, ok := noticeOf(line); ok {
		p.notice(p.names.Text(group), what)
	} else if m := cliCommand.FindSubmatch(line); m != nil {
		p.columns, p.named = nil, p.names.Text(m[1])
		clear(p.pending)
		clear(p.latest)
	} else if !p.row(strings.Fields(string(line))) && p.date(line) {
		p.columns = nil
		clear(p.pending)
		clear(p.latest)
	}
}

func (p *sampler) notice(group, what string) {
	p.columns, p.named = nil, group
	delete(p.latest, group)
	e := p.event(group)
	switch what {
	case "has no active members":
		e.State, e.Members = wire.Empty, 0
	case "is rebalancing":
		e.Text = Rebalancing
	default:
		e.State = wire.Dead
		return
	}
	p.stderr = true
	if p.dropped == 0 {
		p.pending[group] = len(p.list) - 1
	}
}

// row reads a table row. It returns false if the cells do not fit the table.
func (p *sampler) row(cells []string) bool {
	if p.columns == nil || len(cells) < 2 {
		return false
	}
	if id := slices.Index(p.columns, "CONSUMER-ID"); id >= 0 {
		return p.memberRow(cells, id)
	}
	if !slices.Contains(p.columns, "STATE") {
		p.source.addWarning("this table has no group states; " + useState)
		return false
	}
	// The assignment strategy can be blank, so the state has no fixed position.
	for i := len(cells) - 1; i > 0; i-- {
		if state, other, ok := stateNamed(cells[i]); ok {
			if g := p.rowsOf(cells); g != nil {
				e := &p.list[g.event]
				e.State, e.Text, e.Place = state, other, p.place
				p.stateDetails(e, cells[1:i], cells[i+1:])
				delete(p.rows, e.Group) // a second row is a second sample
			}
			return true
		}
	}
	return false
}

// stateDetails reads the cells before and after the state.
func (p *sampler) stateDetails(e *Event, before, after []string) {
	for _, cell := range before {
		if id, ok := strings.CutPrefix(cell, "("); ok {
			e.Broker = messages.Wholly([]byte(strings.TrimSuffix(id, ")")))
		}
	}
	columns := p.columns[slices.Index(p.columns, "STATE")+1:]
	for i := range min(len(columns), len(after)) {
		switch columns[i] {
		case "#MEMBERS":
			e.Members = messages.Wholly([]byte(after[i]))
		case "GROUP-EPOCH":
			e.Generation = messages.Wholly([]byte(after[i]))
		}
	}
}

func (p *sampler) memberRow(cells []string, id int) bool {
	// The host tells a row from a date or a shell prompt.
	isHost := func(cell string) bool {
		_, notAddress := netip.ParseAddr(cell)
		return cell == "-" || strings.Contains(cell, "/") || notAddress == nil
	}
	if len(cells) <= id || id < len(p.columns)-1 && !slices.ContainsFunc(cells[id:], isHost) {
		return false
	}
	g := p.rowsOf(cells)
	if g == nil {
		return true
	}
	e := &p.list[g.event]
	if e.Members == Unknown {
		p.stateless = append(p.stateless, g.event)
	}
	if cells[id] != "-" {
		g.members[cells[id]] = true
		p.memberEpochs(e, wire.MemberID(cells[id]), cells)
	}
	if len(g.members) > 0 || e.Text != Rebalancing { // older brokers hide the members during a rebalance
		e.Members = max(e.Members, int32(len(g.members))) // the offsets table omits idle members
	}
	return true
}

// rowsOf returns the group that a row belongs to, or nil if the row cannot be used.
func (p *sampler) rowsOf(cells []string) *groupRows {
	group := p.named
	if p.columns[0] == "GROUP" {
		group = p.names.Text([]byte(cells[0]))
	}
	if group == "" {
		p.source.addWarning("skipped a table without a GROUP column; put the kafka-consumer-groups command line above it")
		return nil
	}
	if s := p.latest[group]; p.rows[group] == nil && s.continuedBy(p.columns) {
		s.tables = append(s.tables, p.columns)
		p.rows[group] = &groupRows{s.event, map[string]bool{}}
	}
	if p.rows[group] == nil {
		i, noticed := p.pending[group]
		if !noticed {
			if p.event(group); p.dropped > 0 {
				return nil
			}
			i = len(p.list) - 1
		}
		delete(p.pending, group)
		p.latest[group] = &snapshot{i, [][]string{p.columns}}
		p.rows[group] = &groupRows{i, map[string]bool{}}
	}
	return p.rows[group]
}

// continuedBy reports whether a table adds to the sample. A state table or a repeated table starts a new one.
func (s *snapshot) continuedBy(columns []string) bool {
	return s != nil && !slices.Contains(columns, "STATE") && !slices.ContainsFunc(s.tables, func(t []string) bool { return slices.Equal(t, columns) })
}

const useState = "run kafka-consumer-groups with --describe --state"

// inferStable settles tables that had no notice. A rebalancing group prints the same rows as a stable one, and its
// notice goes to standard error. A missing notice therefore means Stable only if standard error was captured.
func (p *sampler) inferStable() {
	for _, i := range p.stateless {
		switch e := &p.list[i]; {
		case e.State != wire.NoGroup, e.Text != "":
		case !p.stderr:
			p.source.addWarning("member rows do not show whether a group is rebalancing; " + useState)
		case e.Members > 0:
			e.State = wire.Stable
		}
	}
}
