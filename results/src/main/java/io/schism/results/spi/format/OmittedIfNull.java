package io.schism.results.spi.format;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import shaded.schism.com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;
import shaded.schism.com.fasterxml.jackson.annotation.JsonSetter;
import shaded.schism.com.fasterxml.jackson.annotation.Nulls;

/** Marks a component of a stored record whose key is left out if its value is null, but not if it is empty. */
@JacksonAnnotationsInside
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonSetter(nulls = Nulls.SET)
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.METHOD, ElementType.PARAMETER})
public @interface OmittedIfNull {}
