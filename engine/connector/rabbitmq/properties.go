package rabbitmq

import (
	"cmp"
	"maps"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"seikan/engine/foundation/report"
)

// propertiesColumn is the metadata column in which a row has the encoded properties of its message. It is no column of the table,
// so other sinks do not see it.
const propertiesColumn = "RabbitMQProperties"

// properties are those of a received message.
type properties struct {
	amqp.Publishing        // without body and delivery mode
	format          string // in which the source has read the body
}

// propertiesOf returns the properties that the producer of a message has set, and whether there are any.
func propertiesOf(d *amqp.Delivery, format string) (p properties, some bool) {
	p.format = format
	p.Publishing = amqp.Publishing{Headers: maps.Clone(d.Headers), ContentType: d.ContentType, ContentEncoding: d.ContentEncoding,
		Priority: d.Priority, CorrelationId: d.CorrelationId, ReplyTo: d.ReplyTo, Expiration: d.Expiration, MessageId: d.MessageId,
		Timestamp: d.Timestamp, Type: d.Type, UserId: d.UserId, AppId: d.AppId}
	delete(p.Headers, "x-delivery-count") // which a quorum queue adds
	delete(p.Headers, loopHeader)
	return p, p.matter() || (p.ContentType != "" && p.ContentType != contentTypes[format])
}

// matter reports whether there are properties besides the content type, which the sink sets by itself.
func (p *properties) matter() bool {
	texts := p.CorrelationId + p.MessageId + p.ReplyTo + p.Expiration + p.Type + p.UserId + p.AppId + p.ContentEncoding
	return texts != "" || len(p.Headers) > 0 || p.Priority > 0 || !p.Timestamp.IsZero()
}

func (p *properties) setHeader(name string, value any) {
	if p.Headers == nil {
		p.Headers = amqp.Table{}
	}
	p.Headers[name] = value
}

var contentTypes = map[string]string{"json": "application/json", "text": "text/plain"}

func (p *properties) texts() []*string {
	return []*string{&p.format, &p.ContentType, &p.ContentEncoding, &p.CorrelationId, &p.ReplyTo, &p.Expiration, &p.MessageId, &p.Type,
		&p.UserId, &p.AppId}
}

// appendTo appends the encoding of p, which is never stored.
func (p *properties) appendTo(dst []byte) []byte {
	for _, text := range p.texts() {
		dst = appendBytes(dst, *text)
	}
	dst = appendValue(dst, p.Priority)
	dst = appendValue(dst, p.Timestamp)
	return appendValue(dst, p.Headers)
}

// cutProperties reads what appendTo has written, and returns the bytes after it.
func cutProperties(data []byte) (p properties, rest []byte) {
	r := valueReader{data}
	for _, text := range p.texts() {
		*text = string(r.bytes())
	}
	p.Priority = r.value().(uint8)
	p.Timestamp = r.value().(time.Time)
	p.Headers = r.value().(amqp.Table)
	return p, r.rest
}

// keeping says which properties a sink publishes.
type keeping struct {
	all, expiration bool
	format, user    string // of the sink
}

// apply returns the properties to publish for those of a received message, and what it leaves out.
func (k keeping) apply(p properties) (_ properties, omitted []*report.Difference) {
	if !k.all {
		if p.matter() {
			omitted = append(omitted, &propertiesOmitted)
		}
		p = properties{}
	}
	if p.format != k.format { // they describe a body that the row no longer has
		p.ContentType = ""
		p.ContentEncoding = ""
	}
	p.ContentType = cmp.Or(p.ContentType, contentTypes[k.format])
	if p.Expiration != "" && !k.expiration {
		p.Expiration = ""
		omitted = append(omitted, &expirationOmitted)
	}
	if p.UserId != "" && p.UserId != k.user {
		p.UserId = ""
		omitted = append(omitted, &userOmitted)
	}
	if p.Headers["CC"] != nil || p.Headers["BCC"] != nil {
		delete(p.Headers, "CC")
		delete(p.Headers, "BCC")
		omitted = append(omitted, &routesOmitted)
	}
	return p, omitted
}
