# The certificates and the password that the Kafka parts share.
CERTS=$PARTS_CACHE/kafka-certificates PASS=parts-secret

certificates() { # an authority, the broker's certificate, and what clients need, as PEM, PKCS12 and JKS
  [ ! -e "$CERTS/.ok" ] || return 0
  rm -rf "$CERTS"; mkdir -p "$CERTS"
  (cd "$CERTS"
    openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -subj '/CN=Parts authority' -keyout ca.key -out ca.pem
    sign broker 'subjectAltName=DNS:localhost'
    sign client 'extendedKeyUsage=clientAuth'
    openssl pkcs8 -topk8 -in client.key -passout "pass:$PASS" -out client-encrypted.key
    openssl pkcs12 -export -in client.pem -inkey client.key -name client -passout "pass:$PASS" -out client.p12
    keytool -importcert -noprompt -alias ca -file ca.pem -keystore trust.p12 -storetype PKCS12 -storepass "$PASS"
    keytool -importcert -noprompt -alias ca -file ca.pem -keystore trust.jks -storetype JKS -storepass "$PASS"
    keytool -importkeystore -noprompt -srckeystore client.p12 -srcstorepass "$PASS" -destkeystore client.jks -deststoretype JKS -deststorepass "$PASS"
    touch .ok) >"$CERTS.log" 2>&1 || { tail -20 "$CERTS.log" >&2; die "no certificates"; }
}
sign() { # name extension
  openssl req -newkey rsa:2048 -nodes -subj "/CN=$1" -keyout "$1.key" -out "$1.csr"
  openssl x509 -req -in "$1.csr" -CA ca.pem -CAkey ca.key -CAcreateserial -days 3650 -extfile <(echo "$2") -out "$1.pem"
  cat "$1.key" "$1.pem" >"$1-both.pem"
}
