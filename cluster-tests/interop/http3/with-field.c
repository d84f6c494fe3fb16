/* Preloaded into gtlsclient, which has no option for it: sets the request field FIELD_NAME to FIELD_VALUE. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <nghttp3/nghttp3.h>
#include <stdlib.h>
#include <string.h>

int nghttp3_conn_submit_request(nghttp3_conn *http, int64_t id, const nghttp3_nv *given, size_t count, const nghttp3_data_reader *reader, void *user) {
	__typeof__(&nghttp3_conn_submit_request) submit = dlsym(RTLD_NEXT, "nghttp3_conn_submit_request");
	char *name = getenv("FIELD_NAME"), *value = getenv("FIELD_VALUE");
	nghttp3_nv fields[count + 1];
	memcpy(fields, given, count * sizeof *given);
	size_t at = 0;
	while (at < count && !(given[at].namelen == strlen(name) && memcmp(given[at].name, name, given[at].namelen) == 0)) at++;
	fields[at] = (nghttp3_nv){ .name = (uint8_t *)name, .namelen = strlen(name), .value = (uint8_t *)value, .valuelen = strlen(value) };
	return submit(http, id, fields, at == count ? count + 1 : count, reader, user);
}
